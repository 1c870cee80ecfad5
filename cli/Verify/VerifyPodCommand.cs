using System.CommandLine;

namespace Cpctl.Cli.Verify;

/// <summary>A placeholder that reserves the name <c>verify-pod</c>. Program runs that command before it parses the command line.</summary>
internal static class VerifyPodCommand
{
    public static Command Create() => new("verify-pod", "Runs in the pods of cpctl verify; not for interactive use.") { Hidden = true };
}

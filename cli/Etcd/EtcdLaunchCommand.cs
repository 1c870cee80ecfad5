using System.CommandLine;

namespace Cpctl.Cli.Etcd;

/// <summary>A placeholder that reserves the name <c>etcd-launch</c>. Program runs that command before it parses the command line.</summary>
internal static class EtcdLaunchCommand
{
    public static Command Create() =>
        new("etcd-launch", "Checks identity and lock, then executes etcd. Runs in the etcd pod; not for interactive use.")
        {
            Hidden = true,
        };
}

using Cpctl.Api.Contract.Checks;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>Checks that cpctl runs as root, which certificates, static pods and the redirect of port 6443 need.</summary>
internal static class RootUserCheck
{
    public static PreflightCheck Definition { get; } = new("root", Severity.Error, "cpctl runs as root", Run) { CanBeIgnored = false };

    private static IEnumerable<Finding> Run(PreflightInput subject, PreflightMachine machine) =>
        machine.Host.IsRoot ? [] : [Finding.Error("not running as root", "Run the same command with sudo.")];
}

using Cpctl.Api.Contract.Checks;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// Checks that /var/lib/cpctl/bin is not mounted with noexec, as /var is on hardened machines. The etcd pod runs cpctl's etcd launcher from
/// that host directory, because etcd's image does not contain it.
/// </summary>
internal static class MountOptionsCheck
{
    public static PreflightCheck Definition { get; } =
        new("mount-options", Severity.Error, "`/var/lib/cpctl/bin` is not on a file system with `noexec`: etcd's launcher is there", Run)
        {
            AppliesTo = subject => !subject.IsWorker,
            IsForAdoption = true,
        };

    private static IEnumerable<Finding> Run(PreflightInput subject, PreflightMachine machine)
    {
        var programs = subject.Paths.OnNode(subject.Paths.BinDirectory);
        var mount = MountOf(programs, HostFileReader.Fields(subject.Paths.At("proc/mounts")));
        return mount is { } found && found.Options.Contains("noexec")
            ?
            [
                Finding.Error(
                    $"{found.Point} is mounted with noexec, and etcd is started by a program in {programs}",
                    $"Run: mount -o remount,exec {found.Point}. "
                        + "Remove noexec from its line in /etc/fstab, or mount another file system at /var/lib/cpctl."
                ),
            ]
            : [];
    }

    /// <summary>The mount that contains a path: the deepest mount point above it, and the last one if several share that point.</summary>
    /// <param name="path">An absolute path on the node.</param>
    /// <param name="mounts">The fields of each line of /proc/mounts: device, directory, type, options.</param>
    internal static (string Point, string[] Options)? MountOf(string path, IEnumerable<string[]> mounts) =>
        mounts
            .Where(fields => fields.Length > 3 && (fields[1] == "/" || $"{path}/".StartsWith($"{fields[1]}/", StringComparison.Ordinal)))
            .Select(fields => ((string Point, string[] Options)?)(fields[1], fields[3].Split(',')))
            .Reverse()
            .MaxBy(mount => mount!.Value.Point.Length);
}

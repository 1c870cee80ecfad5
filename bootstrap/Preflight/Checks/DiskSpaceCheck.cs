using Cpctl.Api.Contract.Checks;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// Checks the free space for cpctl's state and etcd's data. etcd stops taking writes when its disk is full, and the kubelet evicts pods
/// before that.
/// </summary>
internal static class DiskSpaceCheck
{
    internal const long MinimumBytes = 2L * 1024 * 1024 * 1024;

    public static PreflightCheck Definition { get; } =
        new("disk-space", Severity.Error, "2 GiB are free for `/var/lib/cpctl` and `/var/lib/etcd`", Run);

    private static IEnumerable<Finding> Run(PreflightInput subject, PreflightMachine machine)
    {
        var folders = new List<string> { subject.Paths.StateDirectory };
        if (!subject.IsWorker)
            folders.Add(subject.Paths.EtcdDataDirectory);
        return from folder in folders
            let free = machine.Host.FreeBytes(folder)
            where free < MinimumBytes
            select Finding.Error(
                $"{folder} has only {free / 1048576} MiB free",
                $"Free at least {MinimumBytes / 1048576} MiB there, or mount a larger disk."
            );
    }
}

using Cpctl.Api.Contract.Checks;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>Checks that etcd's data directories are empty. Data there belongs to some cluster and is never overwritten.</summary>
internal static class EtcdDirectoryCheck
{
    public static PreflightCheck Definition { get; } =
        new("etcd-data", Severity.Harm, "etcd's data directory is empty", Run)
        {
            AppliesTo = subject => !subject.IsWorker && !subject.IsResumed,
            CanBeIgnored = false,
        };

    private static IEnumerable<Finding> Run(PreflightInput subject, PreflightMachine machine) =>
        from folder in new[] { subject.Paths.EtcdDataDirectory, subject.Paths.BootstrapEtcdDataDirectory }
        where Directory.Exists(folder) && Directory.EnumerateFileSystemEntries(folder).Any(entry => IsData(Path.GetFileName(entry)))
        select Finding.Harm(
            $"{folder} is not empty: it holds the data of an etcd member",
            $"If the data matters, move it away (mv {folder} {folder}.old). If this machine was a cpctl node, run `cpctl reset`."
        );

    private static bool IsData(string name) =>
        name is not ("lost+found" or "archive") && !name.StartsWith(IHost.FsyncProbePrefix, StringComparison.Ordinal);
}

using Cpctl.Api.Contract.Checks;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// Blocks a restore while an etcd of an unknown CA answers at an address of the backup's cluster. Only the user can tell whether that is
/// another cluster, or the same one after a rotation.
/// </summary>
public static class OldEtcdCheck
{
    public static PreflightCheck Definition { get; } =
        new("old-etcd", Severity.Error, "no etcd of an unknown CA answers at an address of the backup's cluster, for `cpctl restore`", Run);

    private static IEnumerable<Finding> Run(PreflightInput subject, PreflightMachine machine) =>
        subject.UnknownEtcdServers.Select(url =>
            Finding.Error(
                $"{url.Authority}, an address of this backup's cluster, answers with a certificate of another CA. "
                    + "If etcd's CA was rotated after the backup, the old cluster still runs, and a restore would make two",
                "Stop the old nodes. If the address now belongs to another cluster, add `--ignore old-etcd`."
            )
        );
}

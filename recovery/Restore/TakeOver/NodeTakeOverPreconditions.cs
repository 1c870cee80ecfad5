using System.Globalization;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Members;

namespace Cpctl.Recovery.Restore.TakeOver;

/// <summary>Decides whether a restored cluster may take over the nodes of the original cluster, which is still running. Pure.</summary>
internal static class NodeTakeOverPreconditions
{
    /// <param name="generation">The generation of the backup's CAs and keys.</param>
    /// <param name="running">The facts read from the running cluster.</param>
    /// <param name="name">The name of the restoring node.</param>
    /// <param name="ip">Its address.</param>
    /// <returns>Null if the take-over may proceed.</returns>
    public static CpctlException? Objection(
        ControlPlaneInSnapshot backup,
        long generation,
        ControlPlaneInSnapshot running,
        string name,
        string ip
    ) => SameNode(running, name, ip) ?? OtherKeys(generation, running) ?? Newer(backup.ControlPlane.Spec, running.ControlPlane.Spec);

    /// <summary>
    /// Refuses a restore under the name or address of a node of the running cluster. A worker with the same address is no conflict, because
    /// that is this same machine before it was reset.
    /// </summary>
    private static CpctlException? SameNode(ControlPlaneInSnapshot running, string name, string ip) =>
        running
            .ControlPlaneNodes.Concat(running.Workers.Where(worker => worker.Spec.Ip != ip))
            .FirstOrDefault(node => RestoredSpec.Replaces((name, ip), node))
            is not { } same
            ? null
            : Refused(
                $"this machine can't be {name} ({ip})",
                $"{same.Metadata.Name} ({same.Spec.Ip}) of the old cluster already has this name or address",
                "Choose another name or address with --node-name and --node-ip."
            );

    /// <summary>
    /// Refuses a backup from before a key rotation: the nodes have the current keys on disk and would not trust the backup's.
    /// </summary>
    private static CpctlException? OtherKeys(long generation, ControlPlaneInSnapshot running) =>
        (running.ControlPlane.Status?.Keys?.Generation ?? generation) == generation
            ? null
            : Refused(
                "the cluster's keys have been rotated since the backup",
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"the backup has generation {generation}, "
                        + $"and the running nodes have generation {running.ControlPlane.Status!.Keys!.Generation}"
                ),
                "Use a newer backup. Or stop the nodes (run `cpctl reset` on each), restore without --take-over, and join them again."
            );

    /// <summary>
    /// Refuses to take over nodes that run a newer minor version of Kubernetes or etcd than the backup. The nodes keep their kubelets,
    /// which must not be newer than the restored API server.
    /// </summary>
    private static CpctlException? Newer(ControlPlaneSpec backup, ControlPlaneSpec running)
    {
        const string remedy = "Stop the nodes (run `cpctl reset` on each), restore without --take-over, and join them again.";
        const string what = "the running nodes have a newer";
        if (ReleaseVersion.IfNewerMinor(running.Version, backup.Version) is var (now, then))
            return Refused($"{what} Kubernetes than the backup", $"they run v{now}, and the backup is from v{then}", remedy);
        return ReleaseVersion.IfNewerMinor(running.EtcdVersion, backup.EtcdVersion) is var (runs, before)
            ? Refused($"{what} etcd than the backup", $"they run {runs}, and the backup is from {before}", remedy)
            : null;
    }

    private static CpctlException Refused(string what, string why, string remedy) => new(ExitCode.Refused, what, why, remedy);
}

using Cpctl.KubeClient.Runtime;
using Cpctl.Recovery.Agents;
using Cpctl.Recovery.Continuous;
using Cpctl.Recovery.Rehearsal;

namespace Cpctl.Cli.Tests.Operator;

/// <summary>What users and agents write. A controller of the operator may write the same only as shared state.</summary>
internal static class OtherWriters
{
    private static readonly ControllerWriteScope ControlPlaneObject = new(
        ["ControlPlane"],
        "cluster",
        [ControllerWriteScope.Existence],
        "the cluster"
    )
    {
        Sharing = "An agent only restores one that was deleted with its definition, from its disk",
    };

    /// <summary>What users write, with kubectl or with a command of cpctl.</summary>
    public static ControllerAccessDeclaration User { get; } =
        new(
            "you",
            Reads: [],
            Writes:
            [
                new(
                    ["ControlPlane"],
                    "cluster",
                    ["spec", "metadata.annotations"],
                    "every setting ([reference](configuration.md)), and requests such as a pause"
                ),
                new(
                    ["ControlPlaneNode"],
                    ControllerWriteScope.AnyName,
                    ["spec.retry", "spec.restart", "spec.renewCertificates", "spec.replacedBy", "spec.evict"],
                    "requests"
                ),
                MultiWriterDeclarations.NodeDesiredRole,
                new(
                    ["NodePool"],
                    ControllerWriteScope.AnyName,
                    [ControllerWriteScope.Existence, "spec"],
                    "kubelet settings, machine configuration, labels and taints of [some nodes](node-pools.md)"
                ),
                new(["ConfigMap"], ControllerWriteScope.AnyName, [], "[manifests](manifests.md) that the operator keeps applied")
                {
                    Subset = "in `cpctl-system` that `spec.manifests` names",
                },
                new(
                    ["Secret", "ConfigMap"],
                    ControllerWriteScope.AnyName,
                    [],
                    "[files of components](component-settings.md#files-with-passwords-and-keys), which the operator copies into "
                        + "revisions"
                )
                {
                    Subset = "in `cpctl-system` that `extraFilesFrom` names",
                },
                new(
                    ["ConfigMap"],
                    "cpctl-system/adoption",
                    [],
                    "how far `cpctl adopt` or `cpctl eject` has come ([adoption](adopt.md#start)). No restore rolls it back, and one on a "
                        + "bare machine drops it"
                ),
                new(
                    ["ConfigMap"],
                    "cpctl-system/issued-kubeconfigs",
                    [],
                    "user, groups and expiry of each certificate that `cpctl kubeconfig user` gave [a "
                        + "person](security.md#access-for-people)"
                ),
                new(
                    ["Secret"],
                    "cpctl-system/registry-credentials",
                    [],
                    "credentials for registries, also from `cpctl bootstrap`; each agent takes them in its turn ([private "
                        + "registries](install.md#private-registries-and-mirrors))"
                ),
                ControlPlaneObject,
                MultiWriterDeclarations.NodeLeave,
                MultiWriterDeclarations.NodeReboot,
                MultiWriterDeclarations.Backups,
                MultiWriterDeclarations.BackupStatus,
                MultiWriterDeclarations.Rehearsal,
                MultiWriterDeclarations.BootstrapTokens,
                MultiWriterDeclarations.ProvidedAuthority,
                MultiWriterDeclarations.Gate,
            ]
        );

    public static ControllerAccessDeclaration Agent { get; } =
        new(
            "agent",
            Reads: [],
            Writes:
            [
                new(
                    ["ControlPlaneNode"],
                    ControllerWriteScope.AnyName,
                    ["status"],
                    "what the node runs, the last good revision, why one failed"
                )
                {
                    Except = "status.duplicate",
                },
                new(["Lease"], "cpctl-system/api-server-proof", [], "a test write through a new API server"),
                new(["etcd key"], "cpctl.dev/virtual-ip", [], "the holder of the virtual address"),
                new(["folder"], "/var/lib/cpctl", [], "a node's signers, revisions, journal, archive: enough to recover without an API"),
                ControlPlaneObject,
                MultiWriterDeclarations.Conditions,
                MultiWriterDeclarations.NodeObjects,
                MultiWriterDeclarations.NodeDuplicate,
                MultiWriterDeclarations.EvictedNodes,
                MultiWriterDeclarations.Gate,
                .. BackupAgent.Declaration.Writes,
                .. ContinuousBackup.Declaration.Writes,
                .. RehearsalAgent.Declaration.Writes,
            ]
        );
}

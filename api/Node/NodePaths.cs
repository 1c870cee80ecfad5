using System.Security.Cryptography;
using System.Text;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Node.Registries;

namespace Cpctl.Api.Node;

/// <summary>
/// Every path cpctl reads or writes on a node. <see cref="Root"/> is "/" on a node and a directory elsewhere
/// (<c>cpctl render</c>, tests); <see cref="OnNode"/> gives the path a manifest must name, whatever the root.
/// </summary>
public sealed class NodePaths
{
    /// <summary>How names of the directories begin that <see cref="EncryptionConfigs"/> gives for sockets of KMS plugins.</summary>
    public const string KmsEncryptionConfigPrefix = "kms-";

    private readonly string _runtime;

    public NodePaths(string root = "/")
        : this(root, RuntimeSockets.Containerd) { }

    private NodePaths(string root, string runtime) => (Root, _runtime) = (Path.GetFullPath(root), runtime);

    public string Root { get; }

    // Kubernetes, in kubeadm's layout.
    public string KubernetesDirectory => At("etc/kubernetes");
    public string PkiDirectory => At("etc/kubernetes/pki");
    public string EtcdPkiDirectory => At("etc/kubernetes/pki/etcd");
    public string ManifestsDirectory => At("etc/kubernetes/manifests");
    public string AdminKubeconfig => At("etc/kubernetes/admin.conf");
    public string ControllerManagerKubeconfig => At("etc/kubernetes/controller-manager.conf");
    public string SchedulerKubeconfig => At("etc/kubernetes/scheduler.conf");
    public string KubeletKubeconfig => At("etc/kubernetes/kubelet.conf");

    /// <summary>The kubelet's by the node's local endpoint; the other names spec.controlPlaneEndpoint.</summary>
    public string LocalKubeletKubeconfig => At("etc/kubernetes/kubelet-local.conf");
    public string AgentKubeconfig => At("etc/kubernetes/agent.conf");
    public string OperatorKubeconfig => At("etc/kubernetes/operator.conf");

    // cpctl.
    public string StateDirectory => At("var/lib/cpctl");
    public string SignersDirectory => At("var/lib/cpctl/signers");
    public string SignersFile => At("var/lib/cpctl/signers/signers.json");
    public string SealingKeyFile => At("var/lib/cpctl/signers/sealing.key");
    public string ClusterSigningCertificate => At("var/lib/cpctl/signers/cluster-ca.crt");
    public string ClusterSigningKey => At("var/lib/cpctl/signers/cluster-ca.key");
    public string RevisionsDirectory => At("var/lib/cpctl/revisions");
    public string NodeIdentityFile => At("var/lib/cpctl/node.json");

    /// <summary>The ControlPlane object as this node's agent saw it last.</summary>
    public string ControlPlaneFile => At("var/lib/cpctl/control-plane.json");

    /// <summary>The list of evicted nodes as this node's agent saw it last.</summary>
    public string EvictedNodesFile => At("var/lib/cpctl/evicted-nodes.json");

    /// <summary>Where the cluster's API servers are, as this node's agent saw it last.</summary>
    public string ApiServersFile => At("var/lib/cpctl/api-servers");
    public string AgentStateFile => At("var/lib/cpctl/agent-state.json");
    public string MembershipFile => At("var/lib/cpctl/etcd/membership.json");

    /// <summary>
    /// The temporary etcd's client URL, one line, written by bootstrap before anything starts and gone after the hand-over: where agent and
    /// operator of the first node find etcd while nothing else tells them.
    /// </summary>
    public string BootstrapEtcdEndpointFile => At("var/lib/cpctl/etcd/bootstrap-endpoint");
    public string JournalDirectory => At("var/lib/cpctl/journal");
    public string BootstrapJournal => At("var/lib/cpctl/journal/bootstrap.jsonl");
    public string AgentJournal => At("var/lib/cpctl/journal/agent.jsonl");
    public string JoinJournal => At("var/lib/cpctl/journal/join.jsonl");
    public string BreakGlassJournal => At("var/lib/cpctl/journal/break-glass.jsonl");
    public string RepairJournal => At("var/lib/cpctl/journal/repair.jsonl");
    public string RecoveryJournal => At("var/lib/cpctl/journal/recovery.jsonl");

    /// <summary>Is there when the group of administrators is bound to its role in this node's cluster.</summary>
    public string AdministratorsMarker => At("var/lib/cpctl/administrators-bound");

    public string ArchiveDirectory => At("var/lib/cpctl/archive");

    /// <summary>
    /// Archived data of etcd, where <see cref="ArchiveDirectory"/> is on another file system, or another mount of the same.
    /// </summary>
    public string EtcdArchiveDirectory => Path.Combine(EtcdDataDirectory, "archive");
    public string BinDirectory => At("var/lib/cpctl/bin");
    public string ConfigDirectory => At("var/lib/cpctl/config");
    public string EncryptionConfigDirectory => At("var/lib/cpctl/encryption");
    public string EncryptionConfigFile => At("var/lib/cpctl/encryption/config.yaml");

    /// <summary>What each component reads of keys and certificates, in a directory of its own; 0700.</summary>
    public string CredentialsDirectory => At("var/lib/cpctl/credentials");

    /// <summary>A snapshot on its way into a bundle; 0700, empty otherwise.</summary>
    public string BackupDirectory => At("var/lib/cpctl/backup");

    /// <summary>What a drill of a backup works with; 0700, gone when it is done.</summary>
    public string DrillDirectory => At("var/lib/cpctl/drill");

    /// <summary>What a recovery of a lost quorum works with; 0700, gone when it is done.</summary>
    public string RecoveryDirectory => At("var/lib/cpctl/recovery");
    public string LocksDirectory => At("var/lib/cpctl/locks");

    /// <summary>
    /// Held by bootstrap, join and reset, which take the file away when they end: they must leave nothing on a machine that is refused.
    /// </summary>
    public string BootstrapLock => At("run/cpctl/bootstrap.lock");

    public string AgentLock => At("var/lib/cpctl/locks/agent.lock");

    public string BackupLock => At("var/lib/cpctl/locks/backup.lock");

    public string DrillLock => At("var/lib/cpctl/locks/drill.lock");

    // etcd.
    public string EtcdDataDirectory => At("var/lib/etcd");
    public string BootstrapEtcdDataDirectory => At("var/lib/cpctl/bootstrap-etcd");

    // kubelet.
    public string KubeletDirectory => At("var/lib/kubelet");
    public string KubeletConfigFile => At("var/lib/kubelet/config.yaml");

    /// <summary>The kubelet records here when its last graceful node shutdown began and ended; from Kubernetes 1.24 on.</summary>
    public string KubeletShutdownFile => At("var/lib/kubelet/graceful_node_shutdown_state");

    /// <summary>
    /// Credentials for registries, in the format of Docker's config.json: the kubelet's for static pods, and cpctl's own.
    /// </summary>
    public string RegistryCredentialsFile => At("var/lib/kubelet/config.json");

    /// <summary>Where containerd reads mirrors and certificates of registries, when it is configured to: a folder for each.</summary>
    public string RegistryHostsDirectory => At(RegistryHosts.Folder);

    public string KubeletEnvironmentFile => At("var/lib/kubelet/cpctl.env");

    /// <summary>The kubelet's files that were proved last, while others are on trial.</summary>
    public string KubeletProvedDirectory => At("var/lib/cpctl/kubelet-proved");

    /// <summary>What the host runs to put them back.</summary>
    public string KubeletGuardFile => At("var/lib/cpctl/bin/kubelet-guard");

    /// <summary>Kubelets that were taken from images, each in a directory of its own.</summary>
    public string KubeletProgramsDirectory => At("var/lib/cpctl/kubelets");

    /// <summary>
    /// Written by the host before each start of the kubelet: the program, and on a second line what it answers to --version.
    /// </summary>
    public string KubeletStartedFile => At("run/cpctl/kubelet.started");

    public string KubeletPkiDirectory => At("var/lib/kubelet/pki");

    // Run time.
    public string RunDirectory => At("run/cpctl");
    public string AgentSocket => At("run/cpctl/agent.sock");
    public string KubeletRestartFile => At("run/cpctl/kubelet.restart");

    /// <summary>The kubelet's files are on trial: when that is over (seconds of uptime), and for which revision.</summary>
    public string KubeletTrialFile => At("run/cpctl/kubelet.trial");

    /// <summary>The same file, once the host has put the proved ones back because the time was over.</summary>
    public string KubeletPutBackFile => At("run/cpctl/kubelet.put-back");

    /// <summary>The machine's configuration, with files from Secrets, and what the machine had before.</summary>
    public string MachineDirectory => At("var/lib/cpctl/machine");

    /// <summary>What the agent asks of the machine service, which runs while this file exists.</summary>
    public string MachineRequestFile => At("var/lib/cpctl/machine/request.json");

    public string MachineStateFile => At("var/lib/cpctl/machine/state.json");

    public string MachineSealingKeyFile => At("var/lib/cpctl/machine/sealing.key");

    public string MachineJournal => At("var/lib/cpctl/journal/machine.jsonl");

    /// <summary>What the machine service answers.</summary>
    public string MachineReportFile => At("run/cpctl/machine.report");

    /// <summary>Exists when systemd has the units of the machine service.</summary>
    public string MachineUnitsMarker => At("run/cpctl/machine.units");

    /// <summary>Where the node's container runtime listens.</summary>
    public string RuntimeSocket => At(_runtime);

    public string PodLogsDirectory => At("var/log/pods");

    /// <summary>The same paths with another container runtime.</summary>
    /// <param name="socket">Its socket as seen on the node; null for containerd's usual one.</param>
    public NodePaths WithRuntime(string? socket) => new(Root, socket ?? RuntimeSockets.Containerd);

    /// <summary>The directory of one staged revision; its files keep their paths relative to "/".</summary>
    public string Revision(long revision) => At($"var/lib/cpctl/revisions/{revision}");

    /// <summary>The part of <see cref="KubernetesDirectory"/> that one component sees in its place.</summary>
    public string Credentials(string component) => Path.Combine(CredentialsDirectory, component);

    /// <summary>
    /// What an API server sees as <see cref="EncryptionConfigDirectory"/> that sees the sockets of these KMS plugins: a directory for each
    /// set, for one that lacks a socket must not read of its plugin.
    /// </summary>
    /// <param name="kmsEndpoints">Ordered; none for the directory itself.</param>
    public string EncryptionConfigs(IReadOnlyList<string> kmsEndpoints) =>
        kmsEndpoints.Count == 0
            ? EncryptionConfigDirectory
            : Path.Combine(
                EncryptionConfigDirectory,
                KmsEncryptionConfigPrefix
                    + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', kmsEndpoints))))[..16]
            );

    /// <summary>The manifest of the static pod <paramref name="podName"/>: its name and ".yaml".</summary>
    public string Manifest(string podName) => At($"etc/kubernetes/manifests/{podName}.yaml");

    /// <summary>A path under the root; a leading slash is ignored.</summary>
    public string At(string relative) => Path.Combine(Root, relative.TrimStart('/'));

    /// <summary>The path as seen on the node itself (root taken off): what manifests and kubeconfigs name.</summary>
    public string OnNode(string path) => "/" + Path.GetRelativePath(Root, path);
}

using System.Security.Cryptography;
using System.Text;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.NodeLocal;

/// <summary>
/// Every path cpctl reads or writes on a node. <see cref="Root"/> is "/" on a node and a directory elsewhere
/// (<c>cpctl render</c>, tests); <see cref="OnNode"/> gives the path a manifest must name, whatever the root.
/// </summary>
public sealed class NodePaths
{
    /// <summary>The absolute path, on a real node, of containerd's registry settings (<see cref="RegistryHostsDirectory"/>).</summary>
    public const string RegistryHostsFolder = "/etc/containerd/certs.d";

    /// <summary>
    /// The name prefix of the directories with encryption configurations that use KMS plugins; see <see cref="EncryptionConfigs"/>.
    /// </summary>
    public const string KmsEncryptionConfigPrefix = "kms-";

    private readonly string _runtime;

    public NodePaths(string root = "/")
        : this(root, RuntimeSockets.Containerd) { }

    private NodePaths(string root, string runtime) => (Root, _runtime) = (Path.GetFullPath(root), runtime);

    public string Root { get; }

    // Kubernetes' configuration directory. The paths below it use kubeadm's layout.
    public string KubernetesDirectory => At("etc/kubernetes");
    public string PkiDirectory => At("etc/kubernetes/pki");
    public string EtcdPkiDirectory => At("etc/kubernetes/pki/etcd");
    public string ManifestsDirectory => At("etc/kubernetes/manifests");
    public string AdminKubeconfig => At("etc/kubernetes/admin.conf");
    public string ControllerManagerKubeconfig => At("etc/kubernetes/controller-manager.conf");
    public string SchedulerKubeconfig => At("etc/kubernetes/scheduler.conf");
    public string KubeletKubeconfig => At("etc/kubernetes/kubelet.conf");

    /// <summary>
    /// The kubelet's kubeconfig that points to the node's loopback proxy for API servers. kubelet.conf points to spec.controlPlaneEndpoint
    /// instead.
    /// </summary>
    public string LocalKubeletKubeconfig => At("etc/kubernetes/kubelet-local.conf");
    public string AgentKubeconfig => At("etc/kubernetes/agent.conf");
    public string OperatorKubeconfig => At("etc/kubernetes/operator.conf");

    /// <summary>kubeadm's kubeconfig for system:masters. An adopted node keeps it if another pod or unit uses it.</summary>
    public string SuperAdminKubeconfig => At("etc/kubernetes/super-admin.conf");

    // The directory in which cpctl keeps its state on a node.
    public string StateDirectory => At("var/lib/cpctl");

    /// <summary>
    /// A file that exists if this machine is a duplicate, such as a disk clone, of a machine that already runs as this node. It holds the
    /// address of that first machine.
    /// </summary>
    public string FirstMachineFile => At("var/lib/cpctl/first-machine");
    public string SignersDirectory => At("var/lib/cpctl/signers");
    public string SignersFile => At("var/lib/cpctl/signers/signers.json");

    /// <summary>The backup copy of the CA keys. Unlike other copies it is beside the original, to keep all keys in one directory.</summary>
    public string SpareSignersFile => At("var/lib/cpctl/signers/signers.spare.json");
    public string SealingKeyFile => At("var/lib/cpctl/signers/sealing.key");
    public string ClusterSigningCertificate => At("var/lib/cpctl/signers/cluster-ca.crt");
    public string ClusterSigningKey => At("var/lib/cpctl/signers/cluster-ca.key");
    public string RevisionsDirectory => At("var/lib/cpctl/revisions");
    public string NodeIdentityFile => At("var/lib/cpctl/node.json");

    /// <summary>The ControlPlane object as this node's agent last observed it.</summary>
    public string ControlPlaneFile => At("var/lib/cpctl/control-plane.json");

    /// <summary>The agent's copy of the list of nodes that <c>cpctl node remove --evict</c> has shut out of the cluster.</summary>
    public string EvictedNodesFile => At("var/lib/cpctl/evicted-nodes.json");

    /// <summary>The addresses of the cluster's API servers as this node's agent last observed them.</summary>
    public string ApiServersFile => At("var/lib/cpctl/api-servers");
    public string AgentStateFile => At("var/lib/cpctl/agent-state.json");
    public string MembershipFile => At("var/lib/cpctl/etcd/membership.json");

    /// <summary>
    /// The temporary etcd's client URL, on one line. Bootstrap writes it before anything starts, so that the first node's agent and
    /// operator can find etcd. It is removed once the node's permanent etcd member has taken over.
    /// </summary>
    public string BootstrapEtcdEndpointFile => At("var/lib/cpctl/etcd/bootstrap-endpoint");
    public string JournalDirectory => At("var/lib/cpctl/journal");
    public string BootstrapJournal => At("var/lib/cpctl/journal/bootstrap.jsonl");
    public string AgentJournal => At("var/lib/cpctl/journal/agent.jsonl");
    public string JoinJournal => At("var/lib/cpctl/journal/join.jsonl");
    public string BreakGlassJournal => At("var/lib/cpctl/journal/break-glass.jsonl");
    public string RepairJournal => At("var/lib/cpctl/journal/repair.jsonl");
    public string RecoveryJournal => At("var/lib/cpctl/journal/recovery.jsonl");

    /// <summary>A marker file that exists once the administrators' group has its RBAC binding in this node's cluster.</summary>
    public string AdministratorsMarker => At("var/lib/cpctl/administrators-bound");

    /// <summary>
    /// A marker file which tells <c>cpctl reset</c> that no cluster needs this node's etcd member, for example after the node's removal.
    /// </summary>
    public string LeftMarker => At("var/lib/cpctl/left");

    /// <summary>The directory in which the agent stages files for a change of the node's role; 0700, removed afterwards.</summary>
    public string NextRoleDirectory => At("var/lib/cpctl/next-role");

    public string ArchiveDirectory => At("var/lib/cpctl/archive");

    /// <summary>
    /// The directory for archived etcd data, used if <see cref="ArchiveDirectory"/> is on another file system or mount than etcd's data.
    /// </summary>
    public string EtcdArchiveDirectory => Path.Combine(EtcdDataDirectory, "archive");
    public string BinDirectory => At("var/lib/cpctl/bin");
    public string ConfigDirectory => At("var/lib/cpctl/config");
    public string EncryptionConfigDirectory => At("var/lib/cpctl/encryption");
    public string EncryptionConfigFile => At("var/lib/cpctl/encryption/config.yaml");

    /// <summary>Holds one directory per component with the keys and certificates that it reads; 0700.</summary>
    public string CredentialsDirectory => At("var/lib/cpctl/credentials");

    /// <summary>The directory that holds the etcd snapshot while a backup is created; 0700, empty otherwise.</summary>
    public string BackupDirectory => At("var/lib/cpctl/backup");

    /// <summary>The working directory of a drill (a test restore of a backup); 0700, removed afterwards.</summary>
    public string DrillDirectory => At("var/lib/cpctl/drill");

    /// <summary>Like <see cref="DrillDirectory"/>, the working directory for the backup that <c>cpctl backup open</c> serves.</summary>
    public string OpenBackupDirectory => At("var/lib/cpctl/drill-open");

    /// <summary>Like <see cref="DrillDirectory"/>, the working directory for a backup whose objects a command reads.</summary>
    public string ReadBackupDirectory => At("var/lib/cpctl/drill-read");

    /// <summary>Like <see cref="DrillDirectory"/>, the working directory for the copies on which an upgrade is rehearsed.</summary>
    public string RehearsalDirectory => At("var/lib/cpctl/drill-rehearsal");

    /// <summary>The working directories of all kinds of test restores. The names of their pods begin with the directory's.</summary>
    public IReadOnlyList<string> DrillDirectories => [DrillDirectory, OpenBackupDirectory, ReadBackupDirectory, RehearsalDirectory];

    /// <summary>The working directory of a quorum recovery or an in-place restore; 0700, removed afterwards.</summary>
    public string RecoveryDirectory => At("var/lib/cpctl/recovery");

    /// <summary>
    /// The directory with copies of this node's kubeadm files, which <c>cpctl adopt</c> saves or <c>cpctl eject</c> prepares.
    /// </summary>
    public string KubeadmFilesDirectory => At("var/lib/cpctl/kubeadm");

    /// <summary>Where the next <see cref="KubeadmFilesDirectory"/> is put together.</summary>
    public string KubeadmStagingDirectory => At("var/lib/cpctl/kubeadm.partial");

    /// <summary>The working directory of <c>cpctl adopt</c> and <c>cpctl eject</c>: holds the task, its result and the binary.</summary>
    public string NodeTaskDirectory => At("var/lib/cpctl/task");

    public string LocksDirectory => At("var/lib/cpctl/locks");

    /// <summary>
    /// The lock file held by bootstrap, join and reset. They delete the file on exit, so that a refused command leaves nothing on the
    /// machine.
    /// </summary>
    public string BootstrapLock => At("run/cpctl/bootstrap.lock");

    public string AgentLock => At("var/lib/cpctl/locks/agent.lock");

    public string BackupLock => At("var/lib/cpctl/locks/backup.lock");

    public string DrillLock => At("var/lib/cpctl/locks/drill.lock");

    // etcd's data directory, followed by etcd's other paths.
    public string EtcdDataDirectory => At("var/lib/etcd");
    public string BootstrapEtcdDataDirectory => At("var/lib/cpctl/bootstrap-etcd");

    // The kubelet's root directory, followed by the kubelet's other paths.
    public string KubeletDirectory => At("var/lib/kubelet");
    public string KubeletConfigFile => At("var/lib/kubelet/config.yaml");

    /// <summary>
    /// The file in which the kubelet records when its last graceful node shutdown began and ended; from Kubernetes 1.24 on.
    /// </summary>
    public string KubeletShutdownFile => At("var/lib/kubelet/graceful_node_shutdown_state");

    /// <summary>
    /// The file with registry credentials, in the format of Docker's config.json. The kubelet uses it for static pods, and cpctl for its
    /// own pulls.
    /// </summary>
    public string RegistryCredentialsFile => At("var/lib/kubelet/config.json");

    /// <summary>The directory in which containerd can read registry mirrors and certificates, one folder per registry.</summary>
    public string RegistryHostsDirectory => At(RegistryHostsFolder);

    public string KubeletEnvironmentFile => At("var/lib/kubelet/cpctl.env");

    /// <summary>The directory with the kubelet's last known good files, kept while new ones are being verified.</summary>
    public string KubeletProvedDirectory => At("var/lib/cpctl/kubelet-proved");

    /// <summary>The rollback script that systemd runs to restore the kubelet's last known good files.</summary>
    public string KubeletGuardFile => At("var/lib/cpctl/bin/kubelet-guard");

    /// <summary>The drop-in with which systemd runs the kubelet.</summary>
    public string KubeletDropInFile => At("etc/systemd/system/kubelet.service.d/20-cpctl.conf");

    /// <summary>The directory of the kubelet binaries extracted from images, one subdirectory for each.</summary>
    public string KubeletProgramsDirectory => At("var/lib/cpctl/kubelets");

    /// <summary>
    /// The file that records which kubelet systemd last started: the binary's path, and its --version output on a second line.
    /// </summary>
    public string KubeletStartedFile => At("run/cpctl/kubelet.started");

    public string KubeletPkiDirectory => At("var/lib/kubelet/pki");

    // The CNI configuration directory that containerd reads, followed by the plugins' state directory, which a reboot clears.
    public string CniConfigDirectory => At("etc/cni/net.d");
    public string CniDataDirectory => At("run/cni");

    // The directory for cpctl's run-time files, which a reboot clears.
    public string RunDirectory => At("run/cpctl");
    public string AgentSocket => At("run/cpctl/agent.sock");
    public string KubeletRestartFile => At("run/cpctl/kubelet.restart");

    /// <summary>
    /// A file that exists while new kubelet files are being verified. It holds the deadline (in seconds of uptime) and the revision.
    /// </summary>
    public string KubeletTrialFile => At("run/cpctl/kubelet.trial");

    /// <summary>
    /// A marker file which shows that the rollback script restored the kubelet's last known good files, because the new ones were not
    /// verified in time. The script creates it by renaming <c>KubeletTrialFile</c>.
    /// </summary>
    public string KubeletPutBackFile => At("run/cpctl/kubelet.put-back");

    /// <summary>
    /// The directory with the machine's OS configuration, including files from Secrets, and the original files that cpctl replaced.
    /// </summary>
    public string MachineDirectory => At("var/lib/cpctl/machine");

    /// <summary>
    /// The file with the agent's request to cpctl's systemd service that configures the machine. The service runs while this file exists.
    /// </summary>
    public string MachineRequestFile => At("var/lib/cpctl/machine/request.json");

    public string MachineStateFile => At("var/lib/cpctl/machine/state.json");

    public string MachineLedgerFile => At("var/lib/cpctl/machine/ledger.json");

    public string MachineSealingKeyFile => At("var/lib/cpctl/machine/sealing.key");

    public string MachineJournal => At("var/lib/cpctl/journal/machine.jsonl");

    /// <summary>The file in which cpctl's systemd service that configures the machine reports its progress to the agent.</summary>
    public string MachineReportFile => At("run/cpctl/machine.report");

    /// <summary>
    /// The heartbeat file of cpctl's systemd service that configures the machine, with its recent starts and its last error.
    /// </summary>
    public string MachineRunFile => At("run/cpctl/machine.run");

    /// <summary>A marker file that exists when systemd has the units of cpctl's service that configures and reboots the machine.</summary>
    public string MachineUnitsMarker => At("run/cpctl/machine.units");

    /// <summary>
    /// The file that lists, one per line, what the last <c>cpctl machine repair</c> could not fix. Every run renews its modification time.
    /// </summary>
    public string RepairReportFile => At("run/cpctl/repair.report");

    /// <summary>Where the node's container runtime listens.</summary>
    public string RuntimeSocket => At(_runtime);

    public string PodLogsDirectory => At("var/log/pods");

    /// <summary>The same paths with another container runtime.</summary>
    /// <param name="socket">Its socket as seen on the node; null for containerd's usual one.</param>
    public NodePaths WithRuntime(string? socket) => new(Root, socket ?? RuntimeSockets.Containerd);

    /// <summary>
    /// Returns the paths of the directory tree with the spare (backup) copy of <paramref name="path"/>, from which a damaged file is
    /// restored. Files in the state directory have their copies below the PKI directory, all others below the credentials directory. Every
    /// release's <c>cpctl reset</c> archives both of these directories, so no copy survives a reset.
    /// </summary>
    public NodePaths SparesOf(string path) =>
        new(Path.Combine(path.StartsWith(StateDirectory, StringComparison.Ordinal) ? PkiDirectory : CredentialsDirectory, "spare"));

    /// <summary>The directory in which one revision's files are staged, each under its final path relative to "/".</summary>
    public string Revision(long revision) => At($"var/lib/cpctl/revisions/{revision}");

    /// <summary>The directory that one component sees as <see cref="KubernetesDirectory"/>, with only its own files.</summary>
    public string Credentials(string component) => Path.Combine(CredentialsDirectory, component);

    /// <summary>
    /// Returns the directory with the encryption configuration for an API server that uses these KMS plugins; its pod mounts it as
    /// <see cref="EncryptionConfigDirectory"/>. Each combination of plugins has its own directory, so that no server reads a configuration
    /// naming a socket that it has not mounted.
    /// </summary>
    /// <param name="kmsEndpoints">Sorted; empty for the base directory.</param>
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

    /// <summary>Resolves a node's path against <see cref="Root"/>; a leading slash is ignored.</summary>
    public string At(string relative) => Path.Combine(Root, relative.TrimStart('/'));

    /// <summary>Strips the root prefix from a path. Manifests and kubeconfigs need the result, the path on a real node.</summary>
    public string OnNode(string path) => "/" + Path.GetRelativePath(Root, path);
}

using Cpctl.NodeLocal;

namespace Cpctl.Agent.Tests.Repair;

/// <summary>Says for every property of <see cref="NodePaths"/> how a node survives the path's loss.</summary>
internal static class NodePathRepairs
{
    /// <summary>Files that <see cref="NodeFileRepairTests"/> damages one by one, and directories with whose files it does that.</summary>
    public static IReadOnlyList<string> InTheMatrix { get; } =
    [
        nameof(NodePaths.PkiDirectory),
        nameof(NodePaths.EtcdPkiDirectory),
        nameof(NodePaths.ManifestsDirectory),
        nameof(NodePaths.AdminKubeconfig),
        nameof(NodePaths.ControllerManagerKubeconfig),
        nameof(NodePaths.SchedulerKubeconfig),
        nameof(NodePaths.KubeletKubeconfig),
        nameof(NodePaths.LocalKubeletKubeconfig),
        nameof(NodePaths.AgentKubeconfig),
        nameof(NodePaths.OperatorKubeconfig),
        nameof(NodePaths.SealingKeyFile),
        nameof(NodePaths.MachineSealingKeyFile),
        nameof(NodePaths.ClusterSigningCertificate),
        nameof(NodePaths.ClusterSigningKey),
        nameof(NodePaths.RevisionsDirectory),
        nameof(NodePaths.NodeIdentityFile),
        nameof(NodePaths.AgentStateFile),
        nameof(NodePaths.ConfigDirectory),
        nameof(NodePaths.EncryptionConfigFile),
        nameof(NodePaths.CredentialsDirectory),
        nameof(NodePaths.KubeletConfigFile),
        nameof(NodePaths.KubeletEnvironmentFile),
        nameof(NodePaths.KubeletPkiDirectory),
    ];

    /// <summary>The other properties, by the test of their repair or the reason why they need none.</summary>
    public static IReadOnlyDictionary<string, string> Others { get; } =
        new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["NodeFileRepairTests, beside the matrix"] =
                "MembershipFile EtcdDataDirectory EvictedNodesFile AgentJournal KubeletProgramsDirectory",
            ["DeletedMountDetectorTests"] = "AgentLock LocksDirectory",
            ["SigningKeysFetcherTests"] = "SignersFile SpareSignersFile",
            ["CpctlHostInstallerTests"] = "BinDirectory",
            ["HostRepairTests and HostRepairWatchTests"] = "KubeletGuardFile KubeletDropInFile MachineUnitsMarker",
            ["MachineServiceStateStoreTests"] = "MachineRequestFile MachineStateFile MachineLedgerFile",
            ["rewritten from the API within a minute"] =
                "ControlPlaneFile ApiServersFile AdministratorsMarker RegistryCredentialsFile RegistryHostsDirectory CniConfigDirectory",
            ["holds only paths that are listed here"] =
                "Root KubernetesDirectory StateDirectory SignersDirectory EncryptionConfigDirectory KubeletDirectory MachineDirectory "
                + "JournalDirectory RunDirectory DrillDirectories",
            ["a record whose unreadable lines are skipped"] =
                "BootstrapJournal JoinJournal BreakGlassJournal RepairJournal RecoveryJournal MachineJournal",
            ["exists only while some work is under way"] =
                "BootstrapEtcdEndpointFile BootstrapEtcdDataDirectory BackupDirectory DrillDirectory RecoveryDirectory BootstrapLock "
                + "OpenBackupDirectory ReadBackupDirectory RehearsalDirectory "
                + "BackupLock DrillLock FirstMachineFile KubeletProvedDirectory KubeletRestartFile KubeletTrialFile KubeletPutBackFile "
                + "LeftMarker KubeadmFilesDirectory KubeadmStagingDirectory NodeTaskDirectory NextRoleDirectory",
            ["written anew by each run of its writer"] = "AgentSocket KubeletStartedFile MachineReportFile MachineRunFile RepairReportFile",
            ["the node does not depend on it"] = "ArchiveDirectory EtcdArchiveDirectory",
            ["belongs to another program"] = "KubeletShutdownFile RuntimeSocket PodLogsDirectory CniDataDirectory SuperAdminKubeconfig",
        };
}

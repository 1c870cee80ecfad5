using Cpctl.Bootstrap.Members;
using Cpctl.NodeLocal;

namespace Cpctl.Bootstrap.Reset;

/// <summary>All paths that cpctl leaves on a node, in the order in which a reset archives them. The node's identity goes last.</summary>
public static class CpctlNodeFiles
{
    public static IReadOnlyList<string> Of(NodePaths paths) =>
        [
            paths.KubeletEnvironmentFile,
            paths.KubeletConfigFile,
            paths.KubeletPkiDirectory,
            paths.AdminKubeconfig,
            paths.SuperAdminKubeconfig,
            paths.ControllerManagerKubeconfig,
            paths.SchedulerKubeconfig,
            paths.KubeletKubeconfig,
            paths.LocalKubeletKubeconfig,
            paths.AgentKubeconfig,
            paths.OperatorKubeconfig,
            .. FileLocation.IsLink(paths.PkiDirectory) ? Contents(paths.PkiDirectory) : [paths.PkiDirectory],
            .. Contents(paths.EtcdDataDirectory),
            paths.BootstrapEtcdDataDirectory,
            paths.EncryptionConfigDirectory,
            paths.CredentialsDirectory,
            paths.ConfigDirectory,
            paths.RevisionsDirectory,
            Path.GetDirectoryName(paths.MembershipFile)!,
            paths.MachineDirectory,
            paths.BinDirectory,
            paths.BackupDirectory,
            .. paths.DrillDirectories,
            paths.RecoveryDirectory,
            paths.KubeadmFilesDirectory,
            paths.KubeadmStagingDirectory,
            new RecoveryFiles(paths).Finished,
            paths.NextRoleDirectory,
            paths.LocksDirectory,
            Path.Combine(paths.StateDirectory, "join"),
            Path.Combine(paths.StateDirectory, "bootstrap.json"),
            paths.AgentStateFile,
            paths.ApiServersFile,
            paths.ControlPlaneFile,
            paths.EvictedNodesFile,
            paths.AdministratorsMarker,
            paths.SignersDirectory,
            paths.JournalDirectory,
            paths.LeftMarker,
            paths.NodeIdentityFile,
            paths.FirstMachineFile,
        ];

    // Lists a directory's entries to archive, except the archive itself. The directory is not moved, because it may be a mount point.
    internal static IEnumerable<string> Contents(string directory) =>
        Directory.Exists(directory)
            ? Directory.EnumerateFileSystemEntries(directory).Where(entry => Path.GetFileName(entry) is not ("lost+found" or "archive"))
            : [];
}

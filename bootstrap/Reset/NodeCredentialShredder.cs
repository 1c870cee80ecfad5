using Cpctl.NodeLocal;

namespace Cpctl.Bootstrap.Reset;

/// <summary>
/// Overwrites and deletes a leaving node's credentials: its copies of the CA, service account and encryption keys, the private key that
/// decrypts keys sent to this node (its sealing key), and all client keys and kubeconfigs, which stay valid for up to a year. Safe to
/// repeat. The file system or the disk may still retain overwritten blocks.
/// </summary>
internal static class NodeCredentialShredder
{
    /// <returns>The paths of the destroyed files on this machine.</returns>
    public static IReadOnlyList<string> Run(NodePaths paths)
    {
        var destroyed = new List<string>();
        foreach (var file in Files(paths))
        {
            FileShredder.Destroy(file);
            destroyed.Add(file);
        }

        return destroyed;
    }

    /// <summary>
    /// The credential files in the order of their destruction. The CA keys and admin.conf go last, because a rerun after an interruption
    /// needs them to check which other nodes hold the keys.
    /// </summary>
    private static IEnumerable<string> Files(NodePaths paths) =>
        [
            .. TemporaryFiles.OfInterruptedWork(paths).Where(Path.Exists),
            .. FileShredder.FilesBelow(paths.EncryptionConfigDirectory),
            .. FileShredder.FilesBelow(paths.NextRoleDirectory),
            .. new[]
            {
                paths.CredentialsDirectory,
                Path.Combine(paths.StateDirectory, "join"),
                paths.KubeadmFilesDirectory,
                paths.KubeletPkiDirectory,
                paths.PkiDirectory,
            }
                .SelectMany(FileShredder.FilesBelow)
                .Where(HoldsKey),
            .. new[]
            {
                paths.MachineSealingKeyFile,
                paths.MachineRequestFile,
                paths.MachineStateFile,
                paths.SparesOf(paths.MachineStateFile).MachineStateFile,
                paths.ControllerManagerKubeconfig,
                paths.SchedulerKubeconfig,
                paths.KubeletKubeconfig,
                paths.LocalKubeletKubeconfig,
                paths.AgentKubeconfig,
                paths.OperatorKubeconfig,
                paths.SuperAdminKubeconfig,
            }.Where(file => File.Exists(file) || TemporaryFiles.Of(file).Count > 0),
            .. FileShredder.FilesBelow(paths.SignersDirectory),
            .. new[] { paths.AdminKubeconfig }.Where(File.Exists),
        ];

    /// <summary>
    /// Whether the file may contain a private key: a key, a kubeconfig, a kubelet certificate, which is stored with its key, or an
    /// unfinished write.
    /// </summary>
    private static bool HoldsKey(string file) => Path.GetExtension(file) is ".key" or ".conf" or ".pem" || TemporaryFiles.Includes(file);
}

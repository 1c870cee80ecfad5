using Cpctl.Api.Node;

namespace Cpctl.Bootstrap.Reset;

/// <summary>
/// Overwrites and deletes what gives access to the cluster that a node leaves: its copies of the authorities' keys, of service accounts and
/// of encryption at rest, the key that signers are sealed to, and every client's key and kubeconfig, which stay valid for up to a year.
/// Safe to repeat. What a file system or a disk keeps of overwritten blocks stays.
/// </summary>
internal static class KeyDestruction
{
    /// <returns>What was destroyed, as paths on this machine.</returns>
    public static IReadOnlyList<string> Run(NodePaths paths)
    {
        var destroyed = new List<string>();
        foreach (var file in Files(paths))
        {
            Overwrite(file);
            File.Delete(file);
            destroyed.Add(file);
        }

        return destroyed;
    }

    /// <summary>What tells who else holds the keys goes last: interrupted, the same command asks again.</summary>
    private static IEnumerable<string> Files(NodePaths paths) =>
        [
            .. Below(paths.EncryptionConfigDirectory),
            .. new[]
            {
                paths.CredentialsDirectory,
                Path.Combine(paths.StateDirectory, "join"),
                paths.KubeletPkiDirectory,
                paths.PkiDirectory,
            }
                .SelectMany(Below)
                .Where(HoldsKey),
            .. new[]
            {
                paths.MachineSealingKeyFile,
                paths.MachineRequestFile,
                paths.MachineStateFile,
                paths.ControllerManagerKubeconfig,
                paths.SchedulerKubeconfig,
                paths.KubeletKubeconfig,
                paths.LocalKubeletKubeconfig,
                paths.AgentKubeconfig,
                paths.OperatorKubeconfig,
            }.Where(File.Exists),
            .. Below(paths.SignersDirectory),
            .. new[] { paths.AdminKubeconfig }.Where(File.Exists),
        ];

    /// <summary>Keys, kubeconfigs, and the kubelet's certificates, which are in one file with their keys.</summary>
    private static bool HoldsKey(string file) => Path.GetExtension(file) is ".key" or ".conf" or ".pem";

    /// <summary>Files, not what links lead to: each would be found several times.</summary>
    private static IEnumerable<string> Below(string directory) =>
        Directory.Exists(directory)
            ? Directory.EnumerateFiles(
                directory,
                "*",
                new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint }
            )
            : [];

    private static void Overwrite(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.None, bufferSize: 0);
        var zeroes = new byte[4096];
        for (var left = file.Length; left > 0; left -= zeroes.Length)
            file.Write(zeroes, 0, (int)Math.Min(left, zeroes.Length));

        file.Flush(flushToDisk: true);
    }
}

using Cpctl.NodeLocal;
using Cpctl.Pki.Import;

namespace Cpctl.Bootstrap.Kubeadm;

/// <summary>Finds and reads the EncryptionConfiguration that an API server's manifest names.</summary>
public static class ApiServerEncryptionConfig
{
    private const string Flag = "encryption-provider-config";

    /// <returns>The path on the node of the API server's EncryptionConfiguration; null if it has none.</returns>
    /// <exception cref="InvalidDataException">The file is not on the node.</exception>
    public static string? FileOf(NodePaths paths, ComponentPod server) =>
        server.Flag(Flag) is null
            ? null
            : paths.At(server.HostFile(Flag) ?? throw new InvalidDataException($"no hostPath volume has the file of --{Flag}"));

    /// <exception cref="InvalidDataException">The file is not on the node, or has problems.</exception>
    /// <exception cref="IOException">It can't be read.</exception>
    public static ImportedEncryptionKeys Read(NodePaths paths, ComponentPod server)
    {
        var import = FileOf(paths, server) is { } file
            ? EncryptionConfigReader.Parse(file, File.ReadAllText(file))
            : ImportedEncryptionKeys.None;
        return import.Problems.Count == 0 ? import : throw new InvalidDataException(string.Join('\n', import.Problems));
    }
}

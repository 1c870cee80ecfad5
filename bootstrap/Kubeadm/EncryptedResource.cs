using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Node;

namespace Cpctl.Bootstrap.Kubeadm;

/// <summary>A resource in an API server's EncryptionConfiguration.</summary>
/// <param name="Name">A name such as "secrets", or a pattern such as "*.*".</param>
/// <param name="Provider">The provider that writes it.</param>
public sealed record EncryptedResource(string Name, string Provider)
{
    /// <summary>The provider that does not encrypt.</summary>
    public const string NoEncryption = "identity";

    private const string Flag = "encryption-provider-config";

    /// <summary>The API server's EncryptionConfiguration; null if it has none.</summary>
    /// <exception cref="InvalidDataException">The file is not on the node.</exception>
    public static string? FileOf(NodePaths paths, ComponentPod server) =>
        server.Flag(Flag) is null
            ? null
            : paths.At(server.HostFile(Flag) ?? throw new InvalidDataException($"no hostPath volume has the file of --{Flag}"));

    /// <summary>Lists the resources in the file's order, in which the first that matches counts.</summary>
    /// <exception cref="InvalidDataException">The file is not on the node, or malformed.</exception>
    /// <exception cref="IOException">It can't be read.</exception>
    public static IReadOnlyList<EncryptedResource> ReadAll(NodePaths paths, ComponentPod server) =>
        FileOf(paths, server) is not { } file
            ? []
            : TryParse(File.ReadAllText(file)) ?? throw new InvalidDataException($"{file} is not an EncryptionConfiguration");

    private static List<EncryptedResource>? TryParse(string text)
    {
        try
        {
            return
            [
                .. from entry in KubectlText.FirstDocument(text)?["resources"]?.AsArray() ?? []
                let first = entry?["providers"]?.AsArray().FirstOrDefault() as JsonObject
                from name in entry?["resources"]?.AsArray() ?? []
                select new EncryptedResource($"{name}", first?.FirstOrDefault(kind => kind.Value is not null).Key ?? NoEncryption),
            ];
        }
        catch (Exception e) when (e is YamlFormatException or InvalidOperationException)
        {
            return null; // The exception's message may quote a key.
        }
    }
}

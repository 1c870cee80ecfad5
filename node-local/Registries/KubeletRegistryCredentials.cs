using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.NodeLocal.Registries;

/// <summary>Puts credentials for registries where the kubelet, the agent and <c>cpctl images pull</c> read them.</summary>
public sealed class KubeletRegistryCredentials(NodePaths paths, TimeProvider time)
{
    private const string Auths = "auths";

    /// <summary>Replaces the credentials of the given registries and keeps the others. An unparsable file is archived.</summary>
    /// <returns>False when the file had them already.</returns>
    /// <exception cref="IOException">The file can't be written; the old one is untouched.</exception>
    public bool Add(DockerConfigCredentials given)
    {
        var file = paths.RegistryCredentialsFile;
        var before = Read();
        if (before is null)
            new NodeFileArchiver(paths, time).Move(file, "registry-credentials.json");
        if (Merge(before, given) is not { } after)
            return false;
        AtomicFile.Write(file, after.ToJsonString(), FileModes.Secret);
        return true;
    }

    /// <summary>Returns the node's registry credentials before and after <see cref="Add"/>; null if they would not change.</summary>
    /// <exception cref="IOException">The file can't be read.</exception>
    public (DockerConfigCredentials Present, DockerConfigCredentials Wanted)? Preview(DockerConfigCredentials given)
    {
        var before = Read();
        return Merge(before, given) is { } after ? (new DockerConfigCredentials(before ?? []), new DockerConfigCredentials(after)) : null;
    }

    private JsonObject? Read() =>
        File.Exists(paths.RegistryCredentialsFile)
            ? StrictJson.TryParse(File.ReadAllText(paths.RegistryCredentialsFile)) as JsonObject
            : [];

    /// <returns>The file's content with the given credentials merged in; null if that changes nothing.</returns>
    private static JsonObject? Merge(JsonObject? before, DockerConfigCredentials given)
    {
        var after = before?.DeepClone().AsObject() ?? [];
        if (after[Auths] is not JsonObject auths)
            after[Auths] = auths = [];
        foreach (var (registry, credentials) in given.Auths)
            auths[registry] = credentials?.DeepClone();
        return JsonNode.DeepEquals(before, after) ? null : after;
    }
}

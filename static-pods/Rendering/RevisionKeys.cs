using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Rotation;

namespace Cpctl.StaticPods.Rendering;

/// <summary>
/// Records in a revision which CAs and signing keys it was rendered for. keys.json names the generation of keys that the agent needs before
/// it starts anything. Each manifest has a hash of the keys that its component reads only at startup, so that a rotation restarts the
/// component. The file and the hashes are absent until the first rotation.
/// </summary>
public static class RevisionKeys
{
    /// <summary>The annotation of a static pod that holds the hash of the CAs and keys that it loads (<see cref="Mark"/>).</summary>
    internal const string Annotation = "cpctl.dev/trust";

    /// <summary>The prefix of the comment line that holds the hash of the CAs that the kubelet loads (<see cref="Mark"/>).</summary>
    internal const string KubeletComment = "# CAs: ";

    public static string FilePath => Path.Combine(NodeFiles.Paths.ConfigDirectory, "keys.json");

    /// <summary>The keys for which a revision was rendered; null if it predates any rotation.</summary>
    /// <exception cref="InvalidDataException">The keys file is invalid.</exception>
    public static ClusterKeysStatus? Of(Revision revision) => Read(revision.Content.Files);

    /// <summary>The endpoints of the KMS plugins that a revision's API servers need; its manifests mount their sockets.</summary>
    public static IReadOnlyList<string> KmsEndpoints(IEnumerable<RevisionFile> files) => Read(files)?.KmsEndpoints ?? [];

    internal static IEnumerable<RevisionFile> Render(ClusterKeysStatus? keys)
    {
        if (keys is not null)
            yield return new(FilePath, ComponentNames.Keys, JsonSerializer.Serialize(keys, ApiJson.Default.ClusterKeysStatus) + "\n");
    }

    /// <summary>Computes a hash that changes whenever a component must restart to use rotated CAs or keys.</summary>
    /// <param name="keys">The published keys.</param>
    /// <param name="accepts">
    /// Key rings whose accepted keys the component reads only at startup. A change of the active key alone does not alter the hash.
    /// </param>
    /// <param name="produces">
    /// Key rings whose active key the component reads only at startup. The hash changes with that key, and when the retired key is dropped.
    /// </param>
    /// <returns>Null if none of these key rings has been rotated.</returns>
    internal static string? Mark(ClusterKeysStatus? keys, ReadOnlySpan<string> accepts, ReadOnlySpan<string> produces = default)
    {
        var text = new StringBuilder();
        foreach (var name in accepts)
        {
            if (keys?.KeyRing(name) is { } line)
                text.Append(name).Append(' ').AppendJoin(' ', line.Accepted().Order(StringComparer.Ordinal)).Append('\n');
        }

        foreach (var name in produces)
        {
            if (keys?.KeyRing(name) is { } line)
                text.Append(name).Append(" with ").Append(line.Active).Append(" after ").Append(line.Retired).Append('\n');
        }

        return text.Length == 0 ? null : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text.ToString())))[..16];
    }

    /// <summary>Removes the keys file and all key hashes from the files, so that revisions can be compared apart from rotations.</summary>
    internal static IEnumerable<RevisionFile> Without(IEnumerable<RevisionFile> files) =>
        files
            .Where(file => file.Component != ComponentNames.Keys)
            .Select(file => file with { Text = string.Join('\n', file.Text.Split('\n').Where(line => !IsMark(file, line))) });

    private static bool IsMark(RevisionFile file, string line) =>
        file.IsManifest
            ? line is "  annotations:" || line.Contains(Annotation, StringComparison.Ordinal)
            : file.Component == ComponentNames.Kubelet && line.StartsWith(KubeletComment, StringComparison.Ordinal);

    /// <summary>The keys that a worker needs: only the cluster CA. A worker has no signing keys, so the generation is omitted.</summary>
    internal static ClusterKeysStatus? OfWorker(ClusterKeysStatus? keys) =>
        keys?.KeyRing(RotationName.Cluster) is { } line ? new ClusterKeysStatus { Lines = [line] } : null;

    public static ClusterKeysStatus? Read(IEnumerable<RevisionFile> files) =>
        files.FirstOrDefault(file => file.Component == ComponentNames.Keys) is { } file ? Read(file.Path, file.Text) : null;

    /// <param name="path">The file's path, for error messages.</param>
    /// <exception cref="InvalidDataException">The text is not a valid keys file.</exception>
    public static ClusterKeysStatus Read(string path, string text)
    {
        try
        {
            return JsonSerializer.Deserialize(text, ApiJson.Default.ClusterKeysStatus)
                ?? throw new InvalidDataException($"{path} is empty");
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"{path} does not describe keys: {e.Message}", e);
        }
    }
}

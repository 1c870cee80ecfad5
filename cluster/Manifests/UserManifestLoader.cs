using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Cluster.Manifests;

/// <summary>Loads the manifest sets that spec.manifests names from their ConfigMaps.</summary>
internal static class UserManifestLoader
{
    public static async Task<IReadOnlyList<LoadedManifestSet>> ReadAsync(
        IKubernetesClient client,
        ControlPlaneSpec spec,
        CancellationToken cancellationToken
    )
    {
        var sets = new List<LoadedManifestSet>();
        foreach (var entry in spec.Manifests)
            sets.Add(Read(entry, await ManifestStorage.ReadAsync(client, entry.ConfigMap, cancellationToken)));
        return sets;
    }

    /// <param name="entry">The set's entry in spec.manifests.</param>
    /// <param name="map">The set's ConfigMap; null if it does not exist. An empty ConfigMap counts as a mistake, because applying it would
    /// prune all objects of the set.</param>
    internal static LoadedManifestSet Read(ManifestsReference entry, ConfigMap? map) =>
        Parse(entry, map) with
        {
            ConfigMap = entry.ConfigMap,
        };

    private static LoadedManifestSet Parse(ManifestsReference entry, ConfigMap? map)
    {
        var where = $"ConfigMap {WellKnownNames.SystemNamespace}/{entry.ConfigMap}";
        if (map is null)
            return Unreadable(entry, $"{where} does not exist; create it, or remove the set from spec.manifests");
        if (map.Data?.Values.Contains(ManifestStorage.Placeholder, StringComparer.Ordinal) == true)
            return Unreadable(entry, $"Secret {ManifestStorage.SecretOf(entry.ConfigMap)} lacks a file of {where}; run `cpctl apply`");
        try
        {
            // `kubectl create configmap --from-file` puts a file that is not UTF-8, as PowerShell writes them, into binaryData.
            var files = (map.Data ?? new Dictionary<string, string>())
                .Concat(map.BinaryData?.Select(file => KeyValuePair.Create(file.Key, Decode(file.Value))) ?? [])
                .OrderBy(file => file.Key, StringComparer.Ordinal)
                .Select(file => (file.Key, Objects: ManifestParser.Read(file.Key, file.Value)))
                .ToList();
            JsonObject[] objects = [.. files.SelectMany(file => file.Objects)];
            if (objects.Length == 0)
                return Unreadable(entry, $"{where} contains no manifest; add one, or remove the set from spec.manifests");

            // Report ConfigMap keys without objects, which a failed download leaves behind. The other keys are still applied.
            var empty = string.Join(", ", files.Where(file => file.Objects.Count == 0).Select(file => file.Key));
            return new LoadedManifestSet(
                entry.Name,
                new ManifestSet(entry.Name, objects),
                empty.Length == 0 ? null : $"set {entry.Name} has no manifest in key {empty}; fill or remove the key in {where}"
            );
        }
        catch (FormatException e)
        {
            return Unreadable(entry, $"{e.Message}; correct {where}");
        }
    }

    /// <summary>Decodes a file as UTF-8, unless a byte order mark names another encoding.</summary>
    private static string Decode(byte[] content)
    {
        using var reader = new StreamReader(new MemoryStream(content));
        return reader.ReadToEnd();
    }

    private static LoadedManifestSet Unreadable(ManifestsReference entry, string why) =>
        new(entry.Name, null, $"set {entry.Name} can't be read and its objects stay as they are: {why}");
}

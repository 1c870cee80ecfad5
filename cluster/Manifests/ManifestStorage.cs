using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Cluster.Manifests;

/// <summary>
/// Reads and writes the ConfigMap of a manifest set. ConfigMaps are not encrypted, so a manifest file that defines a Secret is stored in a
/// companion Secret, which the ConfigMap owns; the ConfigMap holds only a placeholder for that file. An operator of an earlier release
/// reads the placeholder as an empty file, and therefore prunes nothing.
/// </summary>
public static class ManifestStorage
{
    /// <summary>
    /// The start of the first line of a file that Helm rendered. The rest of the line is a digest that shows whether the file has changed.
    /// The digest ignores values that the chart generates anew each time, such as passwords.
    /// </summary>
    public const string RenderedMark = "# Rendered by helm: ";

    /// <summary>The text that stands in the ConfigMap for a file kept in the Secret. Clusters store it, so never change it.</summary>
    internal const string Placeholder = "# cpctl/1: this file is in the Secret whose name is this ConfigMap's with .secrets appended.\n";

    private const string FieldManager = "cpctl-apply";

    /// <summary>Reads a set's ConfigMap with its files in place of their placeholders; null if it does not exist.</summary>
    public static async Task<ConfigMap?> ReadAsync(IKubernetesClient client, string name, CancellationToken cancellationToken)
    {
        var map = await client.TryGetAsync(ResourceTypes.ConfigMaps, WellKnownNames.SystemNamespace, name, cancellationToken);
        if (map?.Data is not { } files || !files.Values.Contains(Placeholder, StringComparer.Ordinal))
            return map;

        var secret = await client.TryGetAsync(ResourceTypes.Secrets, WellKnownNames.SystemNamespace, SecretOf(name), cancellationToken);
        return map with { Data = files.ToDictionary(file => file.Key, Text, StringComparer.Ordinal) };

        string Text(KeyValuePair<string, string> file) =>
            file.Value == Placeholder && secret?.Data?.GetValueOrDefault(file.Key) is { } text ? Encoding.UTF8.GetString(text) : file.Value;
    }

    /// <summary>Applies a set's ConfigMap, and its Secret if a file needs one, and returns the ConfigMap as stored.</summary>
    public static async Task<JsonObject> WriteAsync(IKubernetesClient client, JsonObject map, CancellationToken cancellationToken)
    {
        var name = (string)map["metadata"]!["name"]!;
        var stored = KeepRendered(map, await ReadAsync(client, name, cancellationToken));
        var secrets = new Dictionary<string, byte[]>(StringComparer.Ordinal);
        foreach (var (key, text) in Files(stored).Where(file => HasSecret(file.Text)))
        {
            secrets[key] = Encoding.UTF8.GetBytes(text);
            stored["data"]![key] = Placeholder;
        }

        var owner = await client.ApplyAsync(stored, FieldManager, cancellationToken);
        if (secrets.Count > 0)
        {
            var reference = new OwnerReference
            {
                ApiVersion = "v1",
                Kind = ResourceTypes.ConfigMaps.Kind,
                Name = name,
                Uid = (string)owner["metadata"]!["uid"]!,
            };
            var secret = new Secret
            {
                Metadata = new()
                {
                    Name = SecretOf(name),
                    Namespace = WellKnownNames.SystemNamespace,
                    OwnerReferences = [reference],
                },
                Data = secrets,
            };
            var manifest = JsonSerializer.SerializeToNode(secret, ApiJson.Default.Secret)!.AsObject();
            await client.ApplyAsync(manifest, FieldManager, cancellationToken);
        }
        else if (Files(owner).TrueForAll(file => file.Text != Placeholder))
        {
            await client.DeleteAsync(ResourceTypes.Secrets, WellKnownNames.SystemNamespace, SecretOf(name), cancellationToken);
        }

        return owner;
    }

    /// <summary>
    /// Returns a copy of the ConfigMap in which each Helm-rendered file keeps its stored text if its digest is unchanged. Many charts
    /// generate keys and passwords, which would otherwise change with every apply. Pure.
    /// </summary>
    public static JsonObject KeepRendered(JsonObject map, ConfigMap? stored)
    {
        var kept = map.DeepClone().AsObject();
        foreach (var (key, text) in Files(map).Where(file => file.Text.StartsWith(RenderedMark, StringComparison.Ordinal)))
        {
            if (stored?.Data?.GetValueOrDefault(key) is { } before && before.Split('\n', 2)[0] == text.Split('\n', 2)[0])
                kept["data"]![key] = before;
        }

        return kept;
    }

    internal static string SecretOf(string configMap) => $"{configMap}.secrets";

    private static List<(string Key, string Text)> Files(JsonObject map) =>
        [.. (map["data"] as JsonObject ?? []).Select(file => (file.Key, file.Value?.ToString() ?? ""))];

    /// <summary>Whether a manifest file defines a Secret. To be safe, a file that can't be parsed counts as defining one.</summary>
    private static bool HasSecret(string text)
    {
        try
        {
            return ManifestParser.Read("", text).Any(obj => (string?)obj["kind"] == ResourceTypes.Secrets.Kind);
        }
        catch (FormatException)
        {
            return true;
        }
    }
}

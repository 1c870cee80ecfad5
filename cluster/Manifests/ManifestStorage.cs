using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Cluster.Manifests;

/// <summary>
/// Reads and writes the ConfigMap of a manifest set. ConfigMaps are not encrypted, so a file that contains a Secret is stored in a Secret
/// which the ConfigMap owns, and a placeholder takes its place. To an operator of an earlier release the placeholder is an empty file, for
/// which it deletes nothing.
/// </summary>
public static class ManifestStorage
{
    /// <summary>
    /// The start of a rendered file's first line. The rest of the line is a digest of everything that is not generated anew each time.
    /// </summary>
    public const string RenderedMark = "# Rendered by helm: ";

    /// <summary>The value of a key whose file is in the Secret. It is a stored format: never change the text.</summary>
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
    /// Returns a copy of a ConfigMap in which each rendered file that has not changed is the stored one. Many charts generate keys and
    /// passwords, which would otherwise change with every apply. Pure.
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

    /// <summary>Whether a file contains a Secret. One that can't be parsed may.</summary>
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

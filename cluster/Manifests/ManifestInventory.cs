using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Cluster.Manifests;

/// <summary>
/// The objects that the operator has applied or is about to apply, stored in a ConfigMap. A listed object that is no longer in any manifest
/// may be deleted. The inventory is written before an object is applied, so that none is forgotten.
/// </summary>
/// <param name="Objects">Each object with the name of its set.</param>
internal sealed record ManifestInventory(IReadOnlyList<(string Set, ManifestObjectReference Object)> Objects)
{
    public const string Name = "manifests-inventory";
    private const string Key = "objects";
    private const string ConfigMapsKey = "configMaps";

    /// <summary>Maps each manifest set to the ConfigMap that holds it. Inventories of earlier releases have none.</summary>
    public IReadOnlyDictionary<string, string> ConfigMaps { get; init; } = new Dictionary<string, string>(StringComparer.Ordinal);

    public static async Task<ManifestInventory> ReadAsync(IKubernetesClient client, CancellationToken cancellationToken) =>
        Of(await client.TryGetAsync(ResourceTypes.ConfigMaps, WellKnownNames.SystemNamespace, Name, cancellationToken));

    /// <summary>Parses the inventory. Unreadable lines are skipped: at worst, an obsolete object is not deleted.</summary>
    public static ManifestInventory Of(ConfigMap? map) =>
        new([.. Lines(map, Key).Select(Parse).OfType<(string, ManifestObjectReference)>()])
        {
            ConfigMaps = Lines(map, ConfigMapsKey)
                .Select(line => line.Split(' '))
                .Where(words => words is [not "", not ""])
                .DistinctBy(words => words[0], StringComparer.Ordinal)
                .ToDictionary(words => words[0], words => words[1], StringComparer.Ordinal),
        };

    public JsonObject ToManifest() =>
        ObjectManifestBuilder.OfConfigMap(
            Name,
            WellKnownNames.SystemNamespace,
            new() { [Key] = ToString(), [ConfigMapsKey] = ConfigMapsText() }
        );

    /// <summary>Formats the inventory with one line per applied object: set, API version, kind, namespace and name.</summary>
    public override string ToString() =>
        string.Join(
            '\n',
            Objects.Select(one => $"{one.Set} {one.Object.ApiVersion} {one.Object.Kind} {one.Object.Namespace}/{one.Object.Name}")
        );

    /// <summary>Formats one line for each manifest set that has objects, with the name of the set and the name of its ConfigMap.</summary>
    private string ConfigMapsText() =>
        string.Join(
            '\n',
            Objects
                .Select(one => one.Set)
                .Distinct(StringComparer.Ordinal)
                .Where(ConfigMaps.ContainsKey)
                .Select(set => $"{set} {ConfigMaps[set]}")
        );

    private static string[] Lines(ConfigMap? map, string key) => (map?.Data?.GetValueOrDefault(key) ?? "").Split('\n');

    private static (string Set, ManifestObjectReference Object)? Parse(string line) =>
        line.Split(' ') is [{ Length: > 0 } set, var version, var kind, var place]
        && place.Split('/') is [var ns, var name]
        && new ManifestObjectReference(version, kind, ns.Length == 0 ? null : ns, name)
            is { IsAddressable: true, BelongsToCpctl: false } reference
            ? (set, reference)
            : null;
}

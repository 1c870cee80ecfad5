using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Bootstrap.Install;

/// <summary>
/// The settings that an installation started with, kept on disk until it finishes. A resumed run reuses them, including defaults taken from
/// the machine (address, image), and refuses different settings.
/// </summary>
/// <param name="Given">The configuration as the user gave it, defaults of the schema applied.</param>
/// <param name="ControlPlane">The configuration with the machine's values filled in: what the cluster gets.</param>
/// <param name="Restored">The backup that the cluster is restored from; null for a new cluster.</param>
public sealed record SavedBootstrapSettings(
    string NodeName,
    string NodeIp,
    ControlPlane Given,
    ControlPlane ControlPlane,
    RestoreOrigin? Restored = null
)
{
    /// <summary>The node's address in the second IP family; null in a single-stack cluster.</summary>
    public string? SecondIp { get; init; }

    /// <summary>The node's addresses in the format of --node-ip.</summary>
    public string Addresses => SecondIp is null ? NodeIp : $"{NodeIp},{SecondIp}";

    /// <summary>Fingerprints of the CAs that the user provided, by kind. The CAs themselves are never saved here.</summary>
    public IReadOnlyDictionary<string, string> Authorities { get; init; } = new Dictionary<string, string>();

    /// <summary>The ConfigMaps to create for spec.manifests.</summary>
    public IReadOnlyList<ConfigMap> Manifests { get; init; } = [];

    /// <summary>The Secrets and ConfigMaps that supply extra files to control-plane components.</summary>
    public ExtraFileSources Objects { get; init; } = ExtraFileSources.None;

    /// <summary>
    /// Whether the user gave credentials for image registries. The credentials are not saved with these settings, so that a rerun can
    /// correct a wrong password.
    /// </summary>
    public bool HasRegistryCredentials { get; init; }

    /// <exception cref="CpctlException">The file with the saved settings is damaged.</exception>
    public static SavedBootstrapSettings? TryLoad(NodePaths paths)
    {
        try
        {
            return ResumeSettingsFile.TryRead(PathOf(paths), json => new SavedBootstrapSettings(
                json["nodeName"]!.GetValue<string>(),
                json["nodeIp"]!.GetValue<string>(),
                Read(json["given"]),
                Read(json["controlPlane"], json["trialVersion"]?.GetValue<string>()),
                json["restored"] is { } restored ? RestoreOrigin.FromJson(restored) : null
            )
            {
                SecondIp = json["secondIp"]?.GetValue<string>(),
                Authorities = json["authorities"]?.AsObject().ToDictionary(pair => pair.Key, pair => (string)pair.Value!) ?? [],
                HasRegistryCredentials = json["registryCredentials"] is not null,
                Manifests = [.. (json["manifests"]?.AsArray() ?? []).Select(map => map.Deserialize(ApiJson.Default.ConfigMap)!)],
                Objects = ExtraFileSources.FromJson(json["objects"]),
            });
        }
        catch (UnauthorizedAccessException)
        {
            return null; // Only root can resume an installation; preflight reports that.
        }
    }

    public void Save(NodePaths paths)
    {
        var json = new JsonObject
        {
            ["nodeName"] = NodeName,
            ["nodeIp"] = NodeIp,
            ["given"] = ToJson(Given),
            ["controlPlane"] = ToJson(ControlPlane),
        };
        if (SecondIp is not null)
            json["secondIp"] = SecondIp;
        if (ControlPlane.Spec.TrialVersion() is { } trial)
            json["trialVersion"] = trial;
        if (Restored is not null)
            json["restored"] = Restored.ToJson();
        if (Authorities.Count > 0)
            json["authorities"] = Fingerprints();
        if (HasRegistryCredentials)
            json["registryCredentials"] = true;
        if (Manifests.Count > 0)
            json["manifests"] = new JsonArray([.. Manifests.Select(map => JsonSerializer.SerializeToNode(map, ApiJson.Default.ConfigMap))]);
        if (Objects.Count > 0)
            json["objects"] = Objects.ToJson();
        AtomicFile.Write(PathOf(paths), json.ToJsonString(), FileModes.Secret);
    }

    /// <summary>Moves the file with the installation's settings to the node's archive. Called once the API stores those settings.</summary>
    public static void Retire(NodePaths paths, TimeProvider time) => new NodeFileArchiver(paths, time).Move(PathOf(paths));

    /// <summary>Returns these settings without the user's CAs, registry credentials, manifests, Secrets and ConfigMaps.</summary>
    public SavedBootstrapSettings WithoutFiles() =>
        this with
        {
            Authorities = new Dictionary<string, string>(),
            Manifests = [],
            Objects = ExtraFileSources.None,
            HasRegistryCredentials = false,
            Given = ManifestFileLoader.RemoveFrom(Given, Manifests),
        };

    /// <summary>Lists the settings in which a new bootstrap request differs from those that the installation started with.</summary>
    public IReadOnlyList<string> DriftTo(SavedBootstrapSettings other) => ConfigChangesSinceInstall.Find(AsRequest(), other.AsRequest());

    private JsonObject AsRequest() =>
        new()
        {
            ["--node-name"] = NodeName,
            ["--node-ip"] = Addresses,
            ["--pki"] = Fingerprints(),
            ["--registry-credentials"] = HasRegistryCredentials,
            ["--manifest"] = new JsonObject(
                Manifests.SelectMany(map => map.Data!).Select(file => KeyValuePair.Create(file.Key, (JsonNode?)HashOf(file.Value)))
            ),
            ["--objects"] = new JsonObject(
                Objects.ToJson().Select(one => KeyValuePair.Create(one.Key, (JsonNode?)HashOf(one.Value!.ToJsonString())))
            ),
            ["spec"] = ToJson(Given)["spec"]?.DeepClone(),
        };

    private static string HashOf(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private JsonObject Fingerprints() => [.. Authorities.Select(pair => KeyValuePair.Create(pair.Key, (JsonNode?)pair.Value))];

    private static string PathOf(NodePaths paths) => Path.Combine(paths.StateDirectory, "bootstrap.json");

    private static JsonNode ToJson(ControlPlane value) => JsonSerializer.SerializeToNode(value, ApiJson.Default.ControlPlane)!;

    private static ControlPlane Read(JsonNode? json, string? trialVersion = null) =>
        json?.Deserialize(ApiJson.Default.ControlPlane) is not { } read ? throw new JsonException("a configuration is missing")
        : trialVersion is null ? read
        : read with { Spec = read.Spec.WithTrialVersion(trialVersion) };
}

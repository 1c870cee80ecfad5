using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Bootstrap.Members;

/// <summary>The settings that a recovery started with, kept until it finishes, so that a resumed run creates the same cluster.</summary>
/// <param name="Token">The random cluster token of the new etcd cluster.</param>
/// <param name="KnownEpoch">The old cluster's epoch (count of bootstraps, restores and recoveries), as this node knew it.</param>
/// <param name="AbsentAreOff">The etcd voters that the user confirmed to be powered off.</param>
/// <param name="Others">The other voters. They are recorded because the local member can't list them once it is stopped.</param>
public sealed record SavedRecoverySettings(
    string Token,
    long KnownEpoch,
    IReadOnlyList<string> AbsentAreOff,
    IReadOnlyList<OtherEtcdVoter> Others,
    DateTimeOffset BegunAt
)
{
    /// <summary>Whether the recovered cluster begins with its backups paused.</summary>
    public bool PausesBackups { get; init; }

    /// <exception cref="CpctlException">The file with the saved settings is damaged.</exception>
    public static SavedRecoverySettings? TryLoad(NodePaths paths) =>
        ResumeSettingsFile.TryRead(new RecoveryFiles(paths).Record, json => new SavedRecoverySettings(
            json["token"]!.GetValue<string>(),
            json["knownEpoch"]!.GetValue<long>(),
            Texts(json["absentAreOff"]),
            [.. json["others"]!.AsArray().Select(Other)],
            json["begunAt"]!.GetValue<DateTimeOffset>()
        )
        {
            PausesBackups = json["pausesBackups"]?.GetValue<bool>() ?? false,
        });

    public void Save(NodePaths paths)
    {
        DirectoryCreator.Ensure(paths.RecoveryDirectory, FileModes.SecretDirectory);
        var json = new JsonObject
        {
            ["token"] = Token,
            ["knownEpoch"] = KnownEpoch,
            ["absentAreOff"] = new JsonArray([.. AbsentAreOff.Select(name => (JsonNode?)name)]),
            ["others"] = new JsonArray([.. Others.Select(Json)]),
            ["begunAt"] = BegunAt,
            ["pausesBackups"] = PausesBackups,
        };
        AtomicFile.Write(new RecoveryFiles(paths).Record, json.ToJsonString(), FileModes.Secret);
    }

    private static JsonNode Json(OtherEtcdVoter other) =>
        new JsonObject
        {
            ["name"] = other.Name,
            ["clientURLs"] = new JsonArray([.. other.ClientUrls.Select(url => (JsonNode?)url)]),
            ["peerURLs"] = new JsonArray([.. other.PeerUrls.Select(url => (JsonNode?)url)]),
        };

    /// <summary>
    /// Parses another etcd voter from the stored settings, also in the format of earlier releases, which had only a client URL.
    /// </summary>
    private static OtherEtcdVoter Other(JsonNode? json) =>
        json is JsonObject other
            ? new OtherEtcdVoter(other["name"]!.GetValue<string>(), Texts(other["clientURLs"]), Texts(other["peerURLs"]))
            : new OtherEtcdVoter("", [json!.GetValue<string>()], []);

    private static IReadOnlyList<string> Texts(JsonNode? list) => [.. list?.AsArray().Select(text => text!.GetValue<string>()) ?? []];
}

/// <summary>The name and URLs of an etcd voter other than this node's member.</summary>
/// <param name="Name">The name of the voter's node.</param>
/// <param name="ClientUrls">Its client URLs, https://host:port.</param>
/// <param name="PeerUrls">Where other members reach it, https://host:port.</param>
public sealed record OtherEtcdVoter(string Name, IReadOnlyList<string> ClientUrls, IReadOnlyList<string> PeerUrls)
{
    public bool Has(string url) =>
        ClientUrls.Contains(url, StringComparer.OrdinalIgnoreCase) || PeerUrls.Contains(url, StringComparer.OrdinalIgnoreCase);
}

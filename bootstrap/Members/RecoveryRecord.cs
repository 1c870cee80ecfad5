using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Node;
using Cpctl.Bootstrap.Sequence;

namespace Cpctl.Bootstrap.Members;

/// <summary>What a recovery was begun with, kept until it is done: whoever goes on makes the same cluster of it.</summary>
/// <param name="Token">The new cluster's, random.</param>
/// <param name="KnownEpoch">The epoch that is left, as the node itself knew it.</param>
/// <param name="AbsentAreOff">The voters that were confirmed to be off.</param>
/// <param name="Others">The other voters: once etcd is stopped here, nobody tells any more who they are.</param>
/// <param name="BegunAt">When.</param>
public sealed record RecoveryRecord(
    string Token,
    long KnownEpoch,
    IReadOnlyList<string> AbsentAreOff,
    IReadOnlyList<OtherVoter> Others,
    DateTimeOffset BegunAt
)
{
    /// <exception cref="CpctlException">It is damaged.</exception>
    public static RecoveryRecord? TryLoad(NodePaths paths) =>
        RecordFile.TryRead(new RecoveryFiles(paths).Record, json => new RecoveryRecord(
            json["token"]!.GetValue<string>(),
            json["knownEpoch"]!.GetValue<long>(),
            Texts(json["absentAreOff"]),
            [.. json["others"]!.AsArray().Select(Other)],
            json["begunAt"]!.GetValue<DateTimeOffset>()
        ));

    public void Save(NodePaths paths)
    {
        NodeDirectory.Ensure(paths.RecoveryDirectory, FileModes.SecretDirectory);
        var json = new JsonObject
        {
            ["token"] = Token,
            ["knownEpoch"] = KnownEpoch,
            ["absentAreOff"] = new JsonArray([.. AbsentAreOff.Select(name => (JsonNode?)name)]),
            ["others"] = new JsonArray([.. Others.Select(Json)]),
            ["begunAt"] = BegunAt,
        };
        AtomicFile.Write(new RecoveryFiles(paths).Record, json.ToJsonString(), FileModes.Secret);
    }

    private static JsonNode Json(OtherVoter other) =>
        new JsonObject
        {
            ["name"] = other.Name,
            ["clientURLs"] = new JsonArray([.. other.ClientUrls.Select(url => (JsonNode?)url)]),
            ["peerURLs"] = new JsonArray([.. other.PeerUrls.Select(url => (JsonNode?)url)]),
        };

    /// <summary>Releases before wrote no more than where each is asked.</summary>
    private static OtherVoter Other(JsonNode? json) =>
        json is JsonObject other
            ? new OtherVoter(other["name"]!.GetValue<string>(), Texts(other["clientURLs"]), Texts(other["peerURLs"]))
            : new OtherVoter("", [json!.GetValue<string>()], []);

    private static IReadOnlyList<string> Texts(JsonNode? list) => [.. list?.AsArray().Select(text => text!.GetValue<string>()) ?? []];
}

/// <summary>A voter besides this node's.</summary>
/// <param name="Name">Its node's.</param>
/// <param name="ClientUrls">Where it is asked, https://host:port.</param>
/// <param name="PeerUrls">Where other members reach it, https://host:port.</param>
public sealed record OtherVoter(string Name, IReadOnlyList<string> ClientUrls, IReadOnlyList<string> PeerUrls)
{
    public bool Has(string url) =>
        ClientUrls.Contains(url, StringComparer.OrdinalIgnoreCase) || PeerUrls.Contains(url, StringComparer.OrdinalIgnoreCase);
}

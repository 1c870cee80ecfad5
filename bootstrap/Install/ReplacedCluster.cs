using System.Text.Json.Nodes;

namespace Cpctl.Bootstrap.Install;

/// <summary>A running cluster that a restored cluster replaces.</summary>
/// <param name="Members">The client URLs of its etcd members, https://host:port.</param>
/// <param name="Running">Its running control-plane nodes, which are expected to join the restored cluster soon.</param>
/// <param name="Off">Its control-plane nodes that are off; they switch to the restored cluster when they boot.</param>
public sealed record ReplacedCluster(IReadOnlyList<string> Members, IReadOnlyList<string> Running, IReadOnlyList<string> Off)
{
    public JsonObject ToJson() =>
        new()
        {
            ["members"] = ToJson(Members),
            ["running"] = ToJson(Running),
            ["off"] = ToJson(Off),
        };

    public static ReplacedCluster FromJson(JsonNode json) => new(Read(json["members"]!), Read(json["running"]!), Read(json["off"]!));

    private static JsonArray ToJson(IEnumerable<string> values) => new([.. values.Select(value => (JsonNode?)value)]);

    private static List<string> Read(JsonNode json) => [.. json.AsArray().Select(value => value!.GetValue<string>())];
}

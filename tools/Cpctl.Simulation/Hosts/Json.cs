using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Simulation.Hosts;

/// <summary>Reads and builds the parts that Kubernetes' objects share.</summary>
internal static class Json
{
    public static string Name(this JsonObject item) => item["metadata"]?["name"]?.ToString() ?? "";

    public static string? Namespace(this JsonObject item) => item["metadata"]?["namespace"]?.ToString();

    public static string? NodeName(this JsonObject pod) => pod["spec"]?["nodeName"]?.ToString();

    public static bool IsDeleted(this JsonObject item) => item["metadata"]?["deletionTimestamp"] is not null;

    public static JsonObject? Owner(this JsonObject item) => (item["metadata"]?["ownerReferences"]).Items().FirstOrDefault();

    /// <summary>The status of the Ready condition of a Node or a Pod.</summary>
    public static string? Readiness(this JsonObject item) =>
        (item["status"]?["conditions"]).Items().FirstOrDefault(one => one["type"]?.ToString() == "Ready")?["status"]?.ToString();

    public static bool IsReady(this JsonObject item) => item.Readiness() == "True";

    public static IEnumerable<JsonObject> Items(this JsonNode? array) => (array as JsonArray)?.OfType<JsonObject>() ?? [];

    public static int Number(this JsonNode? value, int fallback) => int.TryParse(value?.ToString(), out var number) ? number : fallback;

    public static JsonObject Copy(this JsonNode? item) => item?.DeepClone().AsObject() ?? [];

    /// <summary>Returns a field that is an object, and adds it if it is missing.</summary>
    public static JsonObject At(this JsonObject item, string field) => (item[field] ??= new JsonObject()).AsObject();

    public static JsonObject New(string? ns, string name) =>
        new() { ["metadata"] = ns is null ? new JsonObject { ["name"] = name } : new JsonObject { ["name"] = name, ["namespace"] = ns } };

    public static JsonArray Owners(string apiVersion, string kind, JsonObject owner) =>
        new(
            new JsonObject
            {
                ["apiVersion"] = apiVersion,
                ["kind"] = kind,
                ["name"] = owner.Name(),
                ["uid"] = owner["metadata"]?["uid"]?.ToString(),
                ["controller"] = true,
            }
        );

    /// <summary>Sets a condition, unless it has this status already.</summary>
    public static void SetCondition(this JsonObject item, string type, string status, string reason, DateTimeOffset now)
    {
        var conditions = (item.At("status")["conditions"] ??= new JsonArray()).AsArray();
        var condition = conditions.Items().FirstOrDefault(one => one["type"]?.ToString() == type);
        if (condition is null)
            conditions.Add((JsonNode)(condition = new JsonObject { ["type"] = type }));
        if (condition["status"]?.ToString() != status)
            (condition["status"], condition["reason"], condition["lastTransitionTime"]) = (status, reason, Rfc3339.Seconds(now));
    }

    public static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..32];
}

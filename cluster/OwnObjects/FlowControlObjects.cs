using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.Pki.Leaves;

namespace Cpctl.Cluster.OwnObjects;

/// <summary>
/// cpctl's own FlowSchema and priority level, which keep other clients from starving operators and agents. The API version is discovered
/// from the server, because it changes in nearly every release and can be disabled.
/// </summary>
public static class FlowControlObjects
{
    public const string Name = "cpctl";
    private const string Group = "flowcontrol.apiserver.k8s.io";

    /// <summary>
    /// An annotation with the API version that the object was written in, so that it is rewritten once a newer one is served.
    /// </summary>
    private const string WrittenAs = "cpctl.dev/written-as";

    /// <summary>
    /// The supported API versions, newest first, each with the name of its concurrency shares field (Kubernetes API reference,
    /// PriorityLevelConfiguration).
    /// </summary>
    private static readonly (string Version, string Shares)[] Known =
    [
        ("v1", "nominalConcurrencyShares"),
        ("v1beta3", "nominalConcurrencyShares"),
        ("v1beta2", "assuredConcurrencyShares"),
        ("v1beta1", "assuredConcurrencyShares"),
    ];

    /// <returns>The priority level, then the FlowSchema; empty when the server offers no supported version of the API.</returns>
    /// <exception cref="KubernetesApiException">The discovery request failed.</exception>
    public static async Task<IReadOnlyList<JsonObject>> ManifestsAsync(IKubernetesClient client, CancellationToken cancellationToken)
    {
        var served = await ServedAsync(client, cancellationToken);
        return Known
            .Where(known => served.Contains(known.Version))
            .Select(known => new[] { Level(known.Version, known.Shares), Schema(known.Version) })
            .FirstOrDefault([]);
    }

    private static async Task<IReadOnlySet<string>> ServedAsync(IKubernetesClient client, CancellationToken cancellationToken)
    {
        try
        {
            var group = StrictJson.Parse(await client.GetRawAsync($"/apis/{Group}", cancellationToken));
            return group?["versions"] is JsonArray versions
                ? versions.Select(version => (string?)version?["version"]).OfType<string>().ToHashSet(StringComparer.Ordinal)
                : new HashSet<string>();
        }
        catch (KubernetesApiException e) when (e.IsNotFound || e.Status == HttpStatusCode.Forbidden)
        {
            return new HashSet<string>();
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return new HashSet<string>(); // The response is not a valid discovery document.
        }
    }

    /// <summary>
    /// Builds the PriorityLevelConfiguration. It gets 10 concurrency shares; Kubernetes' built-in levels have about 240 in total. Requests
    /// are queued per user, so that one node's agent can't delay the others.
    /// </summary>
    private static JsonObject Level(string version, string shares) =>
        Manifest(
            "PriorityLevelConfiguration",
            version,
            new JsonObject
            {
                ["type"] = "Limited",
                ["limited"] = new JsonObject
                {
                    [shares] = 10,
                    ["limitResponse"] = new JsonObject
                    {
                        ["type"] = "Queue",
                        ["queuing"] = new JsonObject
                        {
                            ["queues"] = 16,
                            ["handSize"] = 4,
                            ["queueLengthLimit"] = 50,
                        },
                    },
                },
            }
        );

    /// <summary>
    /// Builds the FlowSchema. It takes precedence over Kubernetes' suggested schemas (100 and above), so that it also matches the
    /// operators' lease requests.
    /// </summary>
    private static JsonObject Schema(string version) =>
        Manifest(
            "FlowSchema",
            version,
            new JsonObject
            {
                ["matchingPrecedence"] = 50,
                ["priorityLevelConfiguration"] = new JsonObject { ["name"] = Name },
                ["distinguisherMethod"] = new JsonObject { ["type"] = "ByUser" },
                ["rules"] = new JsonArray(
                    (JsonNode)
                        new JsonObject
                        {
                            ["subjects"] = new JsonArray([
                                .. new[] { LeafCatalog.OperatorsGroup, LeafCatalog.AgentsGroup, LeafCatalog.WorkersGroup }.Select(Subject),
                            ]),
                            ["resourceRules"] = new JsonArray(
                                (JsonNode)
                                    new JsonObject
                                    {
                                        ["verbs"] = new JsonArray("*"),
                                        ["apiGroups"] = new JsonArray("*"),
                                        ["resources"] = new JsonArray("*"),
                                        ["clusterScope"] = true,
                                        ["namespaces"] = new JsonArray("*"),
                                    }
                            ),
                            ["nonResourceRules"] = new JsonArray(
                                (JsonNode)new JsonObject { ["verbs"] = new JsonArray("*"), ["nonResourceURLs"] = new JsonArray("*") }
                            ),
                        }
                ),
            }
        );

    private static JsonNode Subject(string group) =>
        new JsonObject
        {
            ["kind"] = "Group",
            ["group"] = new JsonObject { ["name"] = group },
        };

    private static JsonObject Manifest(string kind, string version, JsonObject spec) =>
        new()
        {
            ["apiVersion"] = $"{Group}/{version}",
            ["kind"] = kind,
            ["metadata"] = new JsonObject
            {
                ["name"] = Name,
                ["annotations"] = new JsonObject { [WrittenAs] = version },
            },
            ["spec"] = spec,
        };
}

using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Cluster.Admission;

/// <summary>
/// Decides, without I/O, whether a webhook or admission policy intercepts writes that a starting cluster needs before any webhook's pod can
/// run. matchConditions are assumed true. The matching follows k8s.io/apiserver, pkg/admission/plugin/webhook/predicates.
/// </summary>
/// <param name="namespaces">All namespaces.</param>
/// <param name="daemonSets">All DaemonSets. The pods of node-critical ones, such as a network plugin, are needed for the start.</param>
internal sealed class StartupBlockingAdmissionMatcher(IReadOnlyList<Namespace> namespaces, JsonObject daemonSets)
{
    private static readonly string[] Groups =
    [
        "",
        "apps",
        "apiextensions.k8s.io",
        "certificates.k8s.io",
        "coordination.k8s.io",
        "discovery.k8s.io",
        "rbac.authorization.k8s.io",
        "storage.k8s.io",
        CpctlApiGroup.Group,
    ];

    private static readonly string[] ClusterScoped =
    [
        "nodes",
        "csinodes",
        "certificatesigningrequests",
        "clusterroles",
        "clusterrolebindings",
        "customresourcedefinitions",
        "controlplanes",
        "controlplanenodes",
    ];

    private static readonly string[] OfComponents =
    [
        "namespaces",
        "secrets",
        "configmaps",
        "leases",
        "roles",
        "rolebindings",
        "endpoints",
        "endpointslices",
    ];

    /// <summary>
    /// The resources that a starting cluster must write only in the namespaces where pods have to start. The namespaces of static pods
    /// don't count, because a static pod runs even if its mirror pod is rejected.
    /// </summary>
    private static readonly string[] OfWorkloads =
    [
        "pods",
        "serviceaccounts",
        "services",
        "daemonsets",
        "deployments",
        "replicasets",
        "statefulsets",
        "controllerrevisions",
    ];

    private static readonly string[] SystemNamespaces = ["default", "kube-node-lease", "kube-public", WellKnownNames.SystemNamespace];

    /// <summary>Whether a webhook intercepts a write that the cluster needs to start, or one that the webhook's own pods need.</summary>
    public bool ReachWebhook(JsonNode webhook) =>
        Reach(webhook["rules"], (string?)webhook["clientConfig"]?["service"]?["namespace"], [webhook]);

    /// <summary>Whether an admission policy, through the given binding, matches a write without which the cluster can't start.</summary>
    public bool ReachPolicy(JsonNode? policy, JsonNode binding) =>
        Reach(policy?["matchConstraints"]?["resourceRules"], backend: null, [policy?["matchConstraints"], binding["matchResources"]]);

    private static IEnumerable<JsonNode> Items(JsonNode? list) => (list as JsonArray ?? []).OfType<JsonNode>();

    private static IEnumerable<string> Texts(JsonNode? list) => Items(list).Select(item => item.ToString());

    private static bool Names(JsonNode rule, string[] resources) =>
        Texts(rule["operations"]).Any(operation => operation != "CONNECT")
        && Texts(rule["apiGroups"]).Any(group => group == "*" || Groups.Contains(group))
        && Texts(rule["resources"]).Select(resource => resource.Split('/')[0]).Any(name => name == "*" || resources.Contains(name));

    private static bool Selects(JsonNode? selector, IReadOnlyDictionary<string, string>? labels) =>
        (selector?["matchLabels"] as JsonObject ?? []).All(label => labels?.GetValueOrDefault(label.Key) == (string?)label.Value)
        && Items(selector?["matchExpressions"]).All(term => Holds(term, labels?.GetValueOrDefault((string)term["key"]!)));

    private static bool Holds(JsonNode term, string? value) =>
        (string?)term["operator"] switch
        {
            "In" => Texts(term["values"]).Any(one => one == value),
            "NotIn" => Texts(term["values"]).All(one => one != value),
            "Exists" => value is not null,
            _ => value is null,
        };

    /// <param name="backend">The namespace of a webhook's Service; null if there is no Service.</param>
    /// <param name="filters">The objects, such as a webhook, whose namespaceSelector and objectSelector a request must match.</param>
    private bool Reach(JsonNode? rules, string? backend, JsonNode?[] filters)
    {
        var withPods = Items(daemonSets["items"])
            .Where(set => (string?)set["spec"]?["template"]?["spec"]?["priorityClassName"] == "system-node-critical")
            .Select(set => (string?)set["metadata"]?["namespace"])
            .Append(backend)
            .OfType<string>()
            .Append("kube-system")
            .ToList();
        return filters.All(filter => Selects(filter?["objectSelector"], labels: null))
            && Items(rules)
                .Any(rule =>
                    (Names(rule, ClusterScoped) && (string?)rule["scope"] != "Namespaced")
                    || (Names(rule, OfComponents) && withPods.Concat(SystemNamespaces).Any(IsSelected))
                    || (Names(rule, OfWorkloads) && withPods.Exists(IsSelected))
                );

        bool IsSelected(string name) =>
            filters.All(filter =>
                Selects(filter?["namespaceSelector"], namespaces.FirstOrDefault(one => one.Metadata.Name == name)?.Metadata.Labels)
            );
    }
}

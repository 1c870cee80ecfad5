using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.KubeClient;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Updates.Verification;

/// <summary>An RBAC permission that a verification needs.</summary>
/// <param name="Group">API group; empty for core.</param>
/// <param name="Resource">As in <c>pods</c> or <c>pods/log</c>.</param>
/// <param name="Verbs">As RBAC names them.</param>
/// <param name="Names">The object names to which it is limited; null for all objects.</param>
internal sealed record RequiredRbacRule(string Group, string Resource, IReadOnlyList<string> Verbs, IReadOnlyList<string>? Names = null)
{
    /// <summary>
    /// All required permissions. Reads of Secrets, ConfigMaps and Services are limited by name; the rule for namespaces can't be, because
    /// their names are random. Exec over WebSocket needs "get", and from Kubernetes 1.35 on "create" as well.
    /// </summary>
    public static IReadOnlyList<RequiredRbacRule> All { get; } =
    [
        new("", "namespaces", ["create", "list", "delete"]),
        new("", "nodes", ["list"]),
        new("", "pods", ["create", "get", "list"]),
        new("", "pods/log", ["get"]),
        new("", "pods/exec", ["create", "get"]),
        new("", "events", ["list"]),
        new("", "serviceaccounts", ["create"]),
        new("", "secrets", ["create"]),
        new("", "secrets", ["get"], [TestManifests.Name]),
        new("", "configmaps", ["create"]),
        new("", "configmaps", ["list", "watch"], [TestManifests.Name]),
        new("", "services", ["create"]),
        new("", "services", ["get"], [ServiceChecks.ApiService, ServiceChecks.DnsService]),
        new("apps", "deployments", ["create"]),
    ];

    /// <summary>The ClusterRole with exactly these permissions.</summary>
    public static JsonObject Role() =>
        new()
        {
            ["apiVersion"] = "rbac.authorization.k8s.io/v1",
            ["kind"] = "ClusterRole",
            ["metadata"] = new JsonObject { ["name"] = "cpctl-verify" },
            ["rules"] = new JsonArray([.. All.Select(rule => rule.ToRbac())]),
        };

    /// <summary>Checks with the API server that the user has all required permissions.</summary>
    /// <exception cref="CpctlException">Some permissions are missing (exit code 3); the message names them all.</exception>
    public static async Task RequireAllAsync(IKubernetesClient api, CancellationToken cancellationToken)
    {
        var answers = await Task.WhenAll(
            All.SelectMany(rule => rule.Questions())
                .Select(async question =>
                {
                    var review = await api.CreateAsync(
                        TestResourceTypes.AccessReviews,
                        TestResourceTypes.New(TestResourceTypes.AccessReviews, null, null, question),
                        cancellationToken
                    );
                    return (Question: question["resourceAttributes"]!, Allowed: (bool?)review.Status?["allowed"] == true);
                })
        );
        var missing = answers.Where(answer => !answer.Allowed).Select(answer => Text(answer.Question)).ToArray();
        if (missing.Length > 0)
        {
            throw new CpctlException(
                ExitCode.Refused,
                "you do not have every permission that a verification needs",
                $"missing: {string.Join(", ", missing)}",
                "Have an administrator bind the role that `cpctl verify --print-role` prints to you, or use another kubeconfig."
            );
        }
    }

    /// <summary>Builds the specs of SelfSubjectAccessReviews that ask for this permission in every namespace.</summary>
    public IEnumerable<JsonObject> Questions() =>
        from verb in Verbs
        from name in Names ?? [""]
        select new JsonObject
        {
            ["resourceAttributes"] = new JsonObject
            {
                ["group"] = Group,
                ["resource"] = Resource.Split('/')[0],
                ["subresource"] = Resource.Split('/').ElementAtOrDefault(1) ?? "",
                ["verb"] = verb,
                ["name"] = name,
            },
        };

    private static string Text(JsonNode question)
    {
        var subresource = (string?)question["subresource"] is { Length: > 0 } part ? $"/{part}" : "";
        var name = (string?)question["name"] is { Length: > 0 } one ? $" \"{one}\"" : "";
        return $"{question["verb"]} {question["resource"]}{subresource}{name}";
    }

    private JsonObject ToRbac()
    {
        var rule = new JsonObject
        {
            ["apiGroups"] = JsonTree.Strings([Group]),
            ["resources"] = JsonTree.Strings([Resource]),
            ["verbs"] = JsonTree.Strings(Verbs),
        };
        if (Names is not null)
            rule["resourceNames"] = JsonTree.Strings(Names);

        return rule;
    }
}

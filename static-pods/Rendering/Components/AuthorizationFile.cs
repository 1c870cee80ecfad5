using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Rendering.Components;

/// <summary>
/// Renders the user's AuthorizationConfiguration. Its webhooks are skipped for the control plane, its administrators and the nodes;
/// otherwise, if a webhook failed or denied everything, nobody could revert the setting.
/// </summary>
internal static class AuthorizationFile
{
    public const string FileName = "authorization.yaml";

    /// <summary>
    /// The conditions under which a webhook is called. Anonymous users are exempt because kubelet probes are anonymous: denying them would
    /// make the kubelets kill every API server.
    /// </summary>
    private static readonly string[] MatchConditions =
    [
        "!request.user.startsWith('cpctl:')",
        "!(request.user in ['system:anonymous', 'system:kube-controller-manager', 'system:kube-scheduler'])",
        "!request.groups.exists(group, group.startsWith('cpctl:') || group in ['system:nodes', 'system:serviceaccounts:kube-system'])",
    ];

    public static string Render(JsonObject configuration, ReleaseVersion version)
    {
        var complete = JsonTree.Merge(
            configuration,
            new JsonObject { ["apiVersion"] = "apiserver.config.k8s.io/v1", ["kind"] = "AuthorizationConfiguration" }
        );
        var file = JsonTree.Canonical(ComponentConfigVersionFilter.ForRelease(complete, version));
        foreach (var webhook in file["authorizers"]!.AsArray().Select(authorizer => authorizer?["webhook"]).OfType<JsonObject>())
        {
            webhook["matchConditionSubjectAccessReviewVersion"] = "v1";
            webhook["matchConditions"] = new JsonArray([
                .. MatchConditions.Select(expression => new JsonObject { ["expression"] = expression }),
                .. (webhook["matchConditions"] as JsonArray ?? []).Select(condition => condition?.DeepClone()),
            ]);
        }

        return Yaml.Write(file);
    }
}

using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Rendering.Components;

/// <summary>
/// Renders the user's audit policy or the default one. The default logs writes, and also reads of Secrets, but never request or response
/// bodies.
/// </summary>
internal static class AuditPolicy
{
    public const string FileName = "audit-policy.yaml";

    public static string Render(ControlPlaneSpec spec) =>
        Yaml.Write(
            JsonTree.Canonical(
                ComponentConfigVersionFilter.ForRelease(spec.ApiServer.AuditPolicy ?? Default(), ReleaseVersion.Parse(spec.Version))
            )
        );

    private static JsonObject Default() =>
        new()
        {
            ["apiVersion"] = "audit.k8s.io/v1",
            ["kind"] = "Policy",
            ["omitStages"] = JsonTree.Strings(["RequestReceived"]),
            ["rules"] = new JsonArray(
                None(["/healthz*", "/livez*", "/readyz*", "/version", "/metrics"]),
                // Do not audit Leases and Events: they are most of the traffic and say nothing about intent.
                new JsonObject
                {
                    ["level"] = "None",
                    ["resources"] = new JsonArray(
                        Resource("coordination.k8s.io", "leases"),
                        Resource("", "events"),
                        Resource("events.k8s.io", "events")
                    ),
                },
                new JsonObject
                {
                    ["level"] = "Metadata",
                    ["resources"] = new JsonArray(
                        Resource("", "secrets", "configmaps", "serviceaccounts/token"),
                        Resource("authentication.k8s.io", "tokenreviews")
                    ),
                },
                // Audit exec and proxy access, which lets a user act as the pod or node. Over WebSockets these requests have the verb
                // "get": kubernetes#133515.
                new JsonObject
                {
                    ["level"] = "Metadata",
                    ["resources"] = new JsonArray(
                        Resource("", "pods/exec", "pods/attach", "pods/portforward", "pods/proxy", "services/proxy", "nodes/proxy")
                    ),
                },
                new JsonObject { ["level"] = "None", ["verbs"] = JsonTree.Strings(["get", "list", "watch"]) },
                new JsonObject { ["level"] = "Metadata" }
            ),
        };

    private static JsonObject None(IEnumerable<string> urls) => new() { ["level"] = "None", ["nonResourceURLs"] = JsonTree.Strings(urls) };

    private static JsonObject Resource(string group, params string[] resources) =>
        new() { ["group"] = group, ["resources"] = JsonTree.Strings(resources) };
}

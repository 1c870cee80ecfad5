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

    private const string DefaultText = """
        apiVersion: audit.k8s.io/v1
        kind: Policy
        omitStages: [RequestReceived]
        rules:
        - {level: None, nonResourceURLs: ["/healthz*", "/livez*", "/readyz*", /version, /metrics]}
        # Do not audit Leases and Events: they are most of the traffic and say nothing about intent.
        - level: None
          resources:
          - {group: coordination.k8s.io, resources: [leases]}
          - {group: "", resources: [events]}
          - {group: events.k8s.io, resources: [events]}
        - level: Metadata
          resources:
          - {group: "", resources: [secrets, configmaps, serviceaccounts/token]}
          - {group: authentication.k8s.io, resources: [tokenreviews]}
        # Audit exec and proxy access, which lets a user act as the pod or node. Over WebSockets these requests have the verb
        # "get": kubernetes#133515.
        - level: Metadata
          resources:
          - {group: "", resources: [pods/exec, pods/attach, pods/portforward, pods/proxy, services/proxy, nodes/proxy]}
        - {level: None, verbs: [get, list, watch]}
        - {level: Metadata}
        """;

    public static string Render(ControlPlaneSpec spec) =>
        Yaml.Write(
            JsonTree.Canonical(
                ComponentConfigVersionFilter.ForRelease(spec.ApiServer.AuditPolicy ?? Default(), ReleaseVersion.Parse(spec.Version))
            )
        );

    private static JsonObject Default() => Yaml.Read(DefaultText)!.AsObject();
}

using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.Pki.Rotation;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.RevisionStorage;

namespace Cpctl.Cluster.Manifests;

/// <summary>Helpers for the manifest sets that cpctl renders from the spec: kube-proxy and DNS.</summary>
internal static class BuiltInManifestSets
{
    public static bool Contains(string set) => set is ManifestsReference.KubeProxy or ManifestsReference.Dns;

    /// <summary>Whether cpctl is being ejected from the cluster. Its agents then stop for good, so no add-on may depend on them.</summary>
    internal static bool IsEjecting(ControlPlane controlPlane) =>
        controlPlane.Metadata.Annotations?.ContainsKey(WellKnownNames.EjectingAnnotation) == true;

    /// <summary>
    /// The versions of the running API servers. Returns an empty list while the cluster's CA keys are missing or the spec is invalid, which
    /// makes callers leave the manifests of kube-proxy and DNS unchanged.
    /// </summary>
    public static IReadOnlyList<string> ApiServerVersions(
        ControlPlaneSpec spec,
        SignerSet? signers,
        RevisionStore revisions,
        IReadOnlyList<ControlPlaneNode> nodes
    ) =>
        signers is null || ControlPlaneRules.Check(spec).Count > 0
            ? []
            : [.. revisions.Running(nodes).Select(revision => NodeSettings.Of(revision).Version)];

    /// <summary>
    /// The CA certificates that an add-on trusts, as PEM. After a rotation of the service-account key, a comment line in the PEM names the
    /// oldest key that API servers accept. When that key is dropped, the changed text restarts the add-on's pods with new tokens. Otherwise
    /// their old tokens would be refused until the kubelet renews them.
    /// </summary>
    public static string Authorities(SignerSet? signers, RevisionStore revisions) =>
        revisions.Latest() is { } latest && RevisionKeys.Of(latest)?.KeyRing(RotationName.ServiceAccount) is { } tokens
            ? $"{signers?.Cluster.Bundle}\n# Service-account key: {tokens.Retired ?? tokens.Active}\n"
            : signers?.Cluster.Bundle ?? "";

    /// <param name="set">The rendered manifests. Null keeps the applied objects; an empty set means that the add-on is disabled.</param>
    public static IReadOnlyList<LoadedManifestSet> Loaded(string name, ManifestSet? set) =>
        set switch
        {
            null =>
            [
                new(name, null, $"{name} stays as it is until the spec is valid and a revision shows which version the API servers run"),
            ],
            { Objects.Count: 0 } => [],
            _ => [new(name, set, null)],
        };

    /// <summary>Whether a node's last good revision changed, which may alter the manifests of kube-proxy or DNS.</summary>
    public static bool DependOn(InformerChange<ControlPlaneNode> change) =>
        change.Previous?.Status?.LastGoodRevision != change.Object.Status?.LastGoodRevision;

    /// <summary>Whether a Node's change may alter the manifests of kube-proxy or DNS: its deletion, taints or kubelet version.</summary>
    public static bool DependOn(InformerChange<KubeNode> change) =>
        change.Type == WatchEventType.Deleted
        || change.Previous?.Spec?.Taints?.Count != change.Object.Spec?.Taints?.Count
        || change.Previous?.Status?.NodeInfo?.KubeletVersion != change.Object.Status?.NodeInfo?.KubeletVersion;

    /// <summary>
    /// Stores files in annotations of a pod template, and returns the downward API items that mount them. Each pod then keeps the files
    /// that it was created with, whereas a ConfigMap would change under all pods at once.
    /// </summary>
    public static JsonArray Embed(JsonNode template, JsonObject files, params string[] names)
    {
        var annotations = template["metadata"]!["annotations"] ??= new JsonObject();
        var items = new JsonArray();
        foreach (var name in names)
        {
            annotations[$"cpctl.dev/{name}"] = files[name]!.DeepClone();
            var field = new JsonObject { ["apiVersion"] = "v1", ["fieldPath"] = $"metadata.annotations['cpctl.dev/{name}']" };
            items.Add((JsonNode)new JsonObject { ["path"] = name, ["fieldRef"] = field });
        }

        return items;
    }

    /// <summary>A short digest for a pod template, so that a change of the configuration replaces the pods.</summary>
    public static string Hash(string configuration) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(configuration)))[..16];
}

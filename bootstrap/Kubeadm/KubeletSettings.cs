using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Kubeadm;

/// <summary>Translates the settings of a kubeadm node's running kubelet into fields of spec.kubelet.</summary>
public static class KubeletSettings
{
    /// <summary>The kubelet configuration fields that cpctl sets itself, or that are translated separately.</summary>
    private static readonly string[] Standard =
    [
        "apiVersion",
        "kind",
        "authentication",
        "authorization",
        "cgroupDriver",
        "clusterDomain",
        "containerRuntimeEndpoint",
        "resolvConf",
        "rotateCertificates",
        "serverTLSBootstrap",
        "staticPodPath",
    ];

    private static readonly string[] StandardFlags =
    [
        "bootstrap-kubeconfig",
        "config",
        "config-dir",
        "container-runtime",
        "hostname-override",
        "kubeconfig",
        "network-plugin",
        "node-ip",
        "pod-infra-container-image",
    ];

    /// <summary>Fields and flags with the kubelet's default values. Some installers set them explicitly; the spec omits them.</summary>
    private static readonly string[] Defaults =
    [
        "address=0.0.0.0",
        "healthzBindAddress=127.0.0.1",
        "healthzPort=10248",
        "cert-dir=/var/lib/kubelet/pki",
        "register-node=true",
        "root-dir=/var/lib/kubelet",
    ];

    /// <summary>Whether a kubelet field is specific to one machine, such as providerID, and so must not be copied to other nodes.</summary>
    public static bool IsOfOneNode(string field, JsonNode? value) =>
        field is "providerID" or "podCIDR" or "registerWithTaints" || (field is "address" && value?.ToString() is not ("0.0.0.0" or "::"));

    /// <summary>Adapts a kubelet configuration for cpctl: serves /healthz on loopback, and drops "uninitialized" taints.</summary>
    public static JsonObject? AsKept(JsonObject? fields)
    {
        var kept = WithLocalHealth(fields)?.DeepClone().AsObject();

        // Drop the "uninitialized" taints: nothing would remove Cluster API's from a re-registered Node, and the kubelet adds the cloud's.
        if (kept?["registerWithTaints"] is JsonArray taints && taints.RemoveAll(IsUninitialized) > 0 && taints.Count == 0)
            kept.Remove("registerWithTaints");
        return kept;

        static bool IsUninitialized(JsonNode? taint) =>
            taint?["key"]?.ToString() is "node.cluster.x-k8s.io/uninitialized" or "node.cloudprovider.kubernetes.io/uninitialized";
    }

    /// <summary>
    /// Makes the kubelet's health endpoint reachable at 127.0.0.1, where the agent probes it. healthzBindAddress takes only one address, so
    /// a node address is replaced with 0.0.0.0, which serves both.
    /// </summary>
    private static JsonObject? WithLocalHealth(JsonObject? fields) =>
        IPAddress.TryParse(fields?["healthzBindAddress"]?.ToString(), out var address) && !address.Equals(IPAddress.IPv6Any)
            ? SpecPatch.Merge(fields, new JsonObject { ["healthzBindAddress"] = IPAddress.IsLoopback(address) ? "127.0.0.1" : "0.0.0.0" })
            : fields;

    /// <summary>Returns a spec whose kubelet field has all the settings that keep this node's kubelet running as it does now.</summary>
    /// <param name="cluster">The cluster's spec, against whose version and network the settings are validated.</param>
    public static SpecFromKubeadmNode InPlace(KubeadmNode node, JsonObject cluster) =>
        SpecFromKubeadmNode.Accepted(
            new JsonObject { ["version"] = cluster["version"]?.DeepClone(), ["networking"] = cluster["networking"]?.DeepClone() },
            [.. Of(node, inPlace: true), .. OfOneNode(node).Select(field => Field(field.Key, field.Value!.DeepClone()))]
        );

    /// <summary>Translates the kubelet settings that are not specific to this node.</summary>
    /// <param name="inPlace">Whether the kubelet stays on its machine and keeps its pods.</param>
    internal static IEnumerable<TranslatedKubeadmSetting> Of(KubeadmNode node, bool inPlace) =>
        AsKept(node.Kubelet?.Configuration) is not { } fields
            ? [TranslatedKubeadmSetting.Impossible("the kubelet's configuration", "its file can't be read")]
            :
            [
                .. from field in fields
                where IsChosen(field.Key, field.Value) && !IsOfOneNode(field.Key, field.Value)
                select Field(field.Key, field.Value!.DeepClone()),
                .. from part in Standard
                where part is "authentication" or "authorization"
                from cache in fields[part]?["webhook"] as JsonObject ?? []
                where cache.Key != "enabled" && !IsUnset(part, cache.Value)
                select TranslatedKubeadmSetting.Of(
                    $"{cache.Key} of the kubelet",
                    cache.Value!.DeepClone(),
                    "kubelet",
                    part,
                    "webhook",
                    cache.Key
                ),
                .. inPlace
                    ? OfMachine(node, fields)
                    : OfOneNode(node)
                        .Select(field => TranslatedKubeadmSetting.Impossible($"{field.Key} of the kubelet", "it belongs to one machine")),
                .. IsOpen(fields)
                    ? [TranslatedKubeadmSetting.Impossible("the kubelet's open API", "cpctl's kubelets authorize every request")]
                    : Array.Empty<TranslatedKubeadmSetting>(),
                .. from flag in node.KubeletFlags
                let source = $"--{flag.Key} of the kubelet"
                where !StandardFlags.Contains(flag.Key, StringComparer.Ordinal) && !KubeletFlagFields.Has(flag.Key)
                where !Defaults.Contains($"{flag.Key}={flag.Last()}", StringComparer.Ordinal)
                // Drop --node-labels if the kubelet stays on its machine: its Node is already registered, and keeps the labels.
                where !inPlace || flag.Key != "node-labels"
                select inPlace
                    ? TranslatedKubeadmSetting.Of(source, flag.Last(), "kubelet", "extraArgs", flag.Key)
                    : TranslatedKubeadmSetting.Impossible(source, "it is set for one node, and spec.kubelet is for all"),
            ];

    private static IEnumerable<KeyValuePair<string, JsonNode?>> OfOneNode(KubeadmNode node) =>
        (AsKept(node.Kubelet?.Configuration) ?? []).Where(field => IsChosen(field.Key, field.Value) && IsOfOneNode(field.Key, field.Value));

    private static bool IsChosen(string field, JsonNode? value) =>
        !Standard.Contains(field, StringComparer.Ordinal)
        && !IsUnset(field, value)
        && !Defaults.Contains($"{field}={value}", StringComparer.Ordinal);

    private static TranslatedKubeadmSetting Field(string name, JsonNode value) =>
        TranslatedKubeadmSetting.Of($"{name} of the kubelet", value, "kubelet", name);

    private static bool IsOpen(JsonObject fields) =>
        fields["authentication"]?["anonymous"]?["enabled"]?.ToString() == "true"
        || fields["authorization"]?["mode"]?.ToString() == "AlwaysAllow";

    /// <summary>Returns the kubelet settings whose values differ from those that cpctl would choose for this machine.</summary>
    private static IEnumerable<TranslatedKubeadmSetting> OfMachine(KubeadmNode node, JsonObject fields)
    {
        var driver = fields["cgroupDriver"]?.ToString() ?? "cgroupfs";
        if (driver != "systemd")
            yield return Field("cgroupDriver", driver);
        if (fields["resolvConf"]?.ToString() is { } file && file != (HostResolvConf.KubeletFile(node.Paths) ?? "/etc/resolv.conf"))
            yield return Field("resolvConf", file);
    }

    /// <summary>
    /// Whether a value counts as unset. kubeadm writes zero durations and empty structures, for which the kubelet uses its defaults.
    /// </summary>
    private static bool IsUnset(string name, JsonNode? value) =>
        value is JsonObject fields
            ? fields.All(field => IsUnset(name, field.Value))
            : value?.ToString() is null or "" or "0s" || (name == "logging" && value.ToString() == "0");
}

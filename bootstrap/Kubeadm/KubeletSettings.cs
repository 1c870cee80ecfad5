using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Kubeadm;

/// <summary>Translates the kubelet's configuration file on a kubeadm node into fields of spec.kubelet.</summary>
public static class KubeletSettings
{
    /// <summary>The kubelet configuration fields that kubeadm sets per machine, or that cpctl sets itself.</summary>
    private static readonly string[] Standard =
    [
        "apiVersion",
        "kind",
        "authentication",
        "authorization",
        "cgroupDriver",
        "clusterDomain",
        "containerRuntimeEndpoint",
        "healthzBindAddress",
        "healthzPort",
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

    /// <summary>The kubelet flags that only apply when the Node registers, so that a registered kubelet does not need them.</summary>
    private static readonly string[] OfRegistration = ["node-labels", "provider-id", "register-with-taints"];

    /// <param name="inPlace">Whether the kubelet stays on its machine and keeps its pods.</param>
    internal static IEnumerable<TranslatedKubeadmSetting> Of(KubeadmNode node, bool inPlace) =>
        node.Kubelet?.Configuration is not { } fields
            ? [TranslatedKubeadmSetting.Impossible("the kubelet's configuration", "its file can't be read")]
            :
            [
                .. from field in fields
                where !Standard.Contains(field.Key, StringComparer.Ordinal) && !IsUnset(field.Key, field.Value)
                select Field(field.Key, field.Value!.DeepClone()),
                .. inPlace ? OfMachine(node, fields) : [],
                .. IsOpen(fields)
                    ? [TranslatedKubeadmSetting.Impossible("the kubelet's open API", "cpctl's kubelets authorize every request")]
                    : Array.Empty<TranslatedKubeadmSetting>(),
                .. from flag in node.KubeletFlags
                let source = $"--{flag.Key} of the kubelet"
                where !StandardFlags.Contains(flag.Key, StringComparer.Ordinal) && !KubeletFlagFields.Has(flag.Key)
                where !inPlace || !OfRegistration.Contains(flag.Key, StringComparer.Ordinal)
                select inPlace
                    ? TranslatedKubeadmSetting.Of(source, flag.Last(), "kubelet", "extraArgs", flag.Key)
                    : TranslatedKubeadmSetting.Impossible(source, "it is set for one node, and spec.kubelet is for all"),
            ];

    /// <summary>Returns the spec.kubelet with which this node's kubelet would run as it does now.</summary>
    public static JsonObject InPlace(KubeadmNode node) =>
        Of(node, inPlace: true).Aggregate(new JsonObject(), (spec, setting) => SpecPatch.Merge(spec, setting.Fields ?? []))["kubelet"]
            as JsonObject
        ?? [];

    private static TranslatedKubeadmSetting Field(string name, JsonNode value) =>
        TranslatedKubeadmSetting.Of($"{name} of the kubelet", value, "kubelet", name);

    private static bool IsOpen(JsonObject fields) =>
        fields["authentication"]?["anonymous"]?["enabled"]?.ToString() == "true"
        || fields["authorization"]?["mode"]?.ToString() == "AlwaysAllow";

    /// <summary>Returns the kubelet settings whose values differ from those that cpctl would choose for this machine.</summary>
    private static IEnumerable<TranslatedKubeadmSetting> OfMachine(KubeadmNode node, JsonObject fields)
    {
        var driver = node.KubeletFlags["cgroup-driver"].LastOrDefault() ?? fields["cgroupDriver"]?.ToString() ?? "cgroupfs";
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

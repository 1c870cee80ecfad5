using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Node;

namespace Cpctl.Bootstrap.Kubeadm;

/// <summary>Translates the kubelet's configuration file on a kubeadm node into fields of spec.kubelet.</summary>
internal static class KubeletSettings
{
    /// <summary>The fields that kubeadm fills in for one machine, or that cpctl sets in its own way.</summary>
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
        "cgroup-driver",
        "container-runtime",
        "container-runtime-endpoint",
        "hostname-override",
        "network-plugin",
        "node-ip",
        "pod-infra-container-image",
    ];

    public static IEnumerable<DerivedSetting> Of(KubeadmNode node) =>
        [
            .. TryRead(node.Paths) is { } fields
                ? from field in fields
                where !Standard.Contains(field.Key, StringComparer.Ordinal) && !IsUnset(field.Key, field.Value)
                select DerivedSetting.Of($"{field.Key} of the kubelet", field.Value!.DeepClone(), "kubelet", field.Key)
                : [DerivedSetting.Impossible("the kubelet's configuration", "its file can't be read")],
            .. from flag in node.KubeletFlags
            where !StandardFlags.Contains(flag.Key, StringComparer.Ordinal)
            select DerivedSetting.Impossible($"--{flag.Key} of the kubelet", "it is set for one node, and spec.kubelet is for all"),
        ];

    /// <returns>Null if the kubelet's configuration file is missing or malformed.</returns>
    public static JsonObject? TryRead(NodePaths paths)
    {
        try
        {
            return KubectlText.FirstDocument(File.ReadAllText(paths.KubeletConfigFile)) as JsonObject;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or YamlFormatException)
        {
            return null;
        }
    }

    /// <summary>kubeadm writes the zero values of durations and structures, for which the kubelet uses its defaults.</summary>
    private static bool IsUnset(string name, JsonNode? value) =>
        value is JsonObject fields
            ? fields.All(field => IsUnset(name, field.Value))
            : value?.ToString() is null or "" or "0s" || (name == "logging" && value.ToString() == "0");
}

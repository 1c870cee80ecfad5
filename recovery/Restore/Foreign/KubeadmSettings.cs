using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Recovery.Restore.Foreign;

/// <summary>The settings in ConfigMap kube-system/kubeadm-config; each is null if it is not set there.</summary>
internal sealed record KubeadmSettings(string? Version, string? Endpoint, string? PodSubnet, string? ServiceSubnet, string? DnsDomain)
{
    /// <param name="clusterConfiguration">YAML of kind ClusterConfiguration.</param>
    /// <returns>Null if the YAML can't be parsed. The restore then does not compare its spec with kubeadm's settings.</returns>
    internal static KubeadmSettings? TryParse(string clusterConfiguration)
    {
        try
        {
            return Yaml.Read(clusterConfiguration) is JsonObject root ? Of(root, "kubernetesVersion") : null;
        }
        catch (YamlFormatException)
        {
            return null;
        }
    }

    /// <summary>Reads a ClusterConfiguration or a ControlPlane's spec, whose fields differ only in the name of the version.</summary>
    internal static KubeadmSettings Of(JsonObject root, string versionField)
    {
        var networking = root["networking"] as JsonObject;
        return new(
            Text(root, versionField),
            Text(root, "controlPlaneEndpoint"),
            Text(networking, "podSubnet"),
            Text(networking, "serviceSubnet"),
            Text(networking, "dnsDomain")
        );
    }

    private static string? Text(JsonObject? node, string name) =>
        node?[name] is JsonValue value && value.TryGetValue<string>(out var text) && text.Length > 0 ? text : null;
}

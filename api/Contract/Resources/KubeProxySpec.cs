using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Cpctl.Api.Contract.Resources;

/// <summary>Settings of kube-proxy, which runs on every node as a DaemonSet.</summary>
public sealed record KubeProxySpec
{
    /// <summary>Whether cpctl deploys kube-proxy. Null means true for a new cluster, and no change for an existing one.</summary>
    public bool? Enabled { get; set; }

    public KubeProxyMode Mode { get; set; } = KubeProxyMode.Iptables;

    /// <summary>KubeProxyConfiguration fields that override those that cpctl generates.</summary>
    public JsonObject? Config { get; set; }
}

[JsonConverter(typeof(JsonStringEnumConverter<KubeProxyMode>))]
public enum KubeProxyMode
{
    [JsonStringEnumMemberName("iptables")]
    Iptables,

    [JsonStringEnumMemberName("ipvs")]
    Ipvs,

    /// <summary>The nftables proxy mode, available without a feature gate since Kubernetes 1.31.</summary>
    [JsonStringEnumMemberName("nftables")]
    Nftables,
}

using System.Text.Json.Serialization;

namespace Cpctl.Api.Contract.Resources;

/// <summary>Settings of cpctl's own pod network, which the agent of each node sets up.</summary>
public sealed record PodNetworkSpec
{
    public VxlanMode Vxlan { get; set; } = VxlanMode.CrossSubnet;
}

/// <summary>When pod traffic is encapsulated in VXLAN: always, or only between nodes in different subnets.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<VxlanMode>))]
public enum VxlanMode
{
    CrossSubnet,
    Always,
}

using Cpctl.Api.Contract.Resources;

namespace Cpctl.Cluster.Nodes;

/// <summary>
/// Decides whether a node's reported address is copied into its spec, which all other components read. Only control-plane nodes qualify: a
/// worker could otherwise have the operator sign a serving certificate for another host's address. Pure.
/// </summary>
internal static class NodeAddressChangePlanner
{
    /// <returns>The address to write, or why it is rejected; both null when there is nothing to do.</returns>
    public static (string? Address, string? Refusal) For(ControlPlaneNode node, IEnumerable<ControlPlaneNode> all)
    {
        if (
            node is not { Spec: { Role: NodeRoles.ControlPlane, Ip.Length: > 0 } spec, Status.Address: { Length: > 0 } now }
            || now == spec.Ip
        )
        {
            return (null, null);
        }

        // Reject the address if another node's spec has it, unless that node has reported a new address.
        var owner = all.FirstOrDefault(other =>
            other.Metadata.Name != node.Metadata.Name && (other.Status?.Address ?? other.Spec.Ip) == now
        );
        return owner is null ? (now, null) : (null, $"{now} is the address of {owner.Metadata.Name}");
    }
}

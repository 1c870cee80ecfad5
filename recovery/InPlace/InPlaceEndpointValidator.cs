using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Recovery.InPlace;

/// <summary>
/// Refuses an in-place restore if the cluster's API endpoint is the address of another control-plane node. The restore removes that node's
/// etcd member, which takes its API server down, and the other nodes need the endpoint to rejoin. Pure.
/// </summary>
internal static class InPlaceEndpointValidator
{
    /// <param name="endpoint">host:port.</param>
    /// <param name="here">This node's name.</param>
    /// <returns>Null if the endpoint is this node's address, a DNS name or a load balancer.</returns>
    public static CpctlException? Objection(string? endpoint, string here, IEnumerable<ControlPlaneNode> nodes)
    {
        var colon = endpoint?.LastIndexOf(':') ?? -1;
        if (colon <= 0)
            return null;
        var host = endpoint![..colon].Trim('[', ']');
        var leads = nodes
            .FirstOrDefault(node => node.Spec.Role == NodeRoles.ControlPlane && node.Spec.Ip == host && node.Metadata.Name != here)
            ?.Metadata.Name;
        return leads is null
            ? null
            : new CpctlException(
                ExitCode.Refused,
                "the other nodes could not join again from here",
                $"they join through the endpoint {endpoint}, which is the address of {leads}",
                $"Run the same command on {leads}."
            );
    }
}

using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;

namespace Cpctl.Etcd.Membership;

/// <summary>Derives candidate etcd endpoints from API objects.</summary>
public static class KnownEtcdEndpoints
{
    /// <summary>
    /// Returns the client URLs of the known members, of every control-plane node, of a restored cluster that has replaced this one, and of
    /// the temporary bootstrap member while it may exist.
    /// </summary>
    public static IReadOnlyCollection<string> Of(IEnumerable<ControlPlaneNode> nodes, ControlPlane? controlPlane)
    {
        var known = controlPlane?.Status?.Etcd?.Members ?? [];
        var addresses = MemberRequestReader.ControlPlaneNodesOf(nodes).Select(n => n.Spec.Ip).ToList();
        var bootstrapMayExist =
            known.Count == 0 || known.Any(m => string.Equals(m.Name, MembershipRequests.BootstrapName, StringComparison.Ordinal));
        return
        [
            .. known
                .SelectMany(m => m.ClientURLs)
                .Concat(addresses.Select(EtcdUrls.Client))
                .Concat(ReplacementClusterInfo.Of(controlPlane) is { } successor ? [successor.EtcdEndpoint] : [])
                .Concat(bootstrapMayExist ? addresses.Select(EtcdUrls.BootstrapClient) : [])
                .Distinct(StringComparer.OrdinalIgnoreCase),
        ];
    }
}

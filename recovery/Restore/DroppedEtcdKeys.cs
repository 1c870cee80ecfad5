using System.Text;
using Cpctl.Etcd.Database;

namespace Cpctl.Recovery.Restore;

/// <summary>
/// The etcd keys that a restore drops, because they describe the old machines or hold requests to them. A restored request, such as for a
/// node to leave, would run again. Restored API server addresses would send clients to the old machines.
/// </summary>
internal static class DroppedEtcdKeys
{
    /// <summary>
    /// The etcd key prefixes that a restore drops: API server addresses, leases (whose holders are gone or will reacquire them), and
    /// EtcdBackups.
    /// </summary>
    private static readonly string[] Folders =
    [
        WellKnownEtcdKeys.ApiServerAddresses,
        WellKnownEtcdKeys.NodeLeases,
        WellKnownEtcdKeys.ComponentLeases,
        WellKnownEtcdKeys.OperatorLeases,
        // Drop the EtcdBackups and adoption state of the lost machines. The bundles at the destination show which backups exist.
        WellKnownEtcdKeys.EtcdBackups,
        .. WellKnownEtcdKeys.HandOver,
    ];

    private static readonly string[] Keys =
    [
        WellKnownEtcdKeys.KubernetesEndpoints,
        WellKnownEtcdKeys.KubernetesEndpointSlice,
        // Drop the cluster's keys, which are encrypted for the old machines and may be outdated. The backup's keys replace them.
        WellKnownEtcdKeys.Signers,
        // Drop the operation history: it belongs to the old machines, and some of its operations would never finish.
        WellKnownEtcdKeys.History,
        // The restore itself decides which parts of the status stay.
        WellKnownEtcdKeys.StatusCopy,
    ];

    /// <summary>The etcd key prefixes of objects that are named after a control-plane node, such as its Node object.</summary>
    private static readonly string[] OfNode =
    [
        WellKnownEtcdKeys.Nodes,
        WellKnownEtcdKeys.CsiNodes,
        WellKnownEtcdKeys.ControlPlaneNodes,
        WellKnownEtcdKeys.ClusterRoles + "cpctl:agent:",
        WellKnownEtcdKeys.ClusterRoleBindings + "cpctl:agent:",
    ];

    /// <param name="lostNodes">Names of the old control-plane nodes.</param>
    public static bool IsDropped(ReadOnlySpan<byte> key, IReadOnlyCollection<string> lostNodes)
    {
        // Use plain loops: this runs for every etcd key, and a string and a closure per call would dominate a restore's allocations.
        foreach (var dropped in Keys)
        {
            if (WellKnownEtcdKeys.Is(key, dropped))
                return true;
        }

        foreach (var folder in Folders)
        {
            if (WellKnownEtcdKeys.IsBelow(key, folder))
                return true;
        }

        foreach (var prefix in OfNode)
        {
            if (
                WellKnownEtcdKeys.IsBelow(key, prefix)
                && lostNodes.Contains(Encoding.UTF8.GetString(key[prefix.Length..]), StringComparer.Ordinal)
            )
            {
                return true;
            }
        }

        return false;
    }
}

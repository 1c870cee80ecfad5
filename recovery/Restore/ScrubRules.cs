using System.Text;
using Cpctl.Etcd.Database;

namespace Cpctl.Recovery.Restore;

/// <summary>
/// Which keys a restored cluster begins without: what only the old machines knew, and what they were told to do. A restored intent would
/// run again (a node that was asked to leave would leave once more), a restored address would be connected to.
/// </summary>
internal static class ScrubRules
{
    /// <summary>Everything below these: addresses of API servers, leases, whose holders are gone or take them again, and backups.</summary>
    private static readonly string[] Folders =
    [
        RegistryKeys.ApiServerAddresses,
        RegistryKeys.NodeLeases,
        RegistryKeys.ComponentLeases,
        RegistryKeys.OperatorLeases,
        // Made by machines that are gone, or still to be made by them. The bundles themselves tell what there is.
        RegistryKeys.EtcdBackups,
    ];

    private static readonly string[] Keys =
    [
        RegistryKeys.KubernetesEndpoints,
        RegistryKeys.KubernetesEndpointSlice,
        // Sealed to the old machines, and perhaps of another generation than the bundle's: made anew from those.
        RegistryKeys.Signers,
    ];

    /// <summary>What a control-plane node has in the API, by its name.</summary>
    private static readonly string[] OfNode =
    [
        RegistryKeys.Nodes,
        RegistryKeys.CsiNodes,
        RegistryKeys.ControlPlaneNodes,
        RegistryKeys.ClusterRoles + "cpctl:agent:",
        RegistryKeys.ClusterRoleBindings + "cpctl:agent:",
    ];

    /// <param name="key">A key of etcd.</param>
    /// <param name="lostNodes">Names of the old control-plane nodes.</param>
    public static bool IsDropped(ReadOnlySpan<byte> key, IReadOnlyCollection<string> lostNodes)
    {
        // Asked for every key of a database: a text and a closure for each would be most of what a restore allocates.
        foreach (var dropped in Keys)
        {
            if (RegistryKeys.Is(key, dropped))
                return true;
        }

        foreach (var folder in Folders)
        {
            if (RegistryKeys.IsBelow(key, folder))
                return true;
        }

        foreach (var prefix in OfNode)
        {
            if (
                RegistryKeys.IsBelow(key, prefix)
                && lostNodes.Contains(Encoding.UTF8.GetString(key[prefix.Length..]), StringComparer.Ordinal)
            )
            {
                return true;
            }
        }

        return false;
    }
}

using Cpctl.Api.Contract.Resources;

namespace Cpctl.Recovery.Restore;

/// <summary>The settings of a restored cluster that depend on the new machine or on the old cluster's state.</summary>
/// <param name="Endpoint">host:port of the API.</param>
/// <param name="CpctlImage">The image of agent and operator.</param>
/// <param name="LatestRevision">The highest number that a static pod revision has had.</param>
/// <param name="Epoch">The new etcd's epoch, higher than every earlier one.</param>
/// <param name="KeepsVirtualIP">False in a network that spec.virtualIP does not belong to.</param>
internal sealed record RestoredSpec(string Endpoint, string CpctlImage, long LatestRevision, long Epoch, bool KeepsVirtualIP = true)
{
    /// <summary>The highest etcd revision that the cluster is known to have reached.</summary>
    public long HighestEtcdRevision { get; init; }

    /// <summary>The user's changes of the spec, as a JSON merge patch; null for none.</summary>
    public string? Patch { get; init; }

    /// <summary>The name and address of the new machine.</summary>
    public (string Name, string Ip)? Node { get; init; }

    /// <summary>
    /// Whether the new machine replaces a node of the backup, because it has that node's name or address. Either match is enough, and the
    /// role is ignored: the node may have been promoted, renamed or reinstalled since the backup.
    /// </summary>
    public static bool Replaces((string Name, string Ip)? machine, ControlPlaneNode node) =>
        machine is var (name, ip) && (node.Metadata.Name == name || node.Spec.Ip == ip);
}

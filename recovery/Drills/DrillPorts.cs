using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Recovery.Drills;

/// <summary>The loopback ports of a test restore's etcd and API server.</summary>
/// <param name="EtcdClient">Used by the API server and the drill.</param>
/// <param name="EtcdPeer">Unused, but etcd always listens on a peer port.</param>
/// <param name="ApiServer">Used by the drill.</param>
internal sealed record DrillPorts(int EtcdClient, int EtcdPeer, int ApiServer)
{
    /// <summary>
    /// The offset between the port ranges of two <see cref="DrillPurpose"/> values. Without it, two test restores that start at once would
    /// pick the same free ports.
    /// </summary>
    private const int UseDistance = 30;

    /// <returns>Null if fewer than three ports are free.</returns>
    public static DrillPorts? Choose(Func<int, bool> isFree, DrillPurpose use = DrillPurpose.Test) =>
        Enumerable
            .Range(ComponentPorts.FirstOfDrills, ComponentPorts.LastOfDrills - ComponentPorts.FirstOfDrills + 1)
            .Skip((int)use * UseDistance)
            .Where(isFree)
            .Take(3)
            .ToList()
            is [var client, var peer, var server]
            ? new DrillPorts(client, peer, server)
            : null;
}

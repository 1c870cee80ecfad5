using Cpctl.DevCluster.Nodes;

namespace Cpctl.DevCluster.Failover;

/// <summary>Finds the nodes that have an address on a network interface.</summary>
public static class AddressHolders
{
    /// <param name="nodes">The nodes to check, which must be running.</param>
    public static async Task<IReadOnlyList<Node>> OfAsync(string address, IEnumerable<Node> nodes, CancellationToken cancellationToken)
    {
        var holders = new List<Node>();
        foreach (var node in nodes)
        {
            if ((await node.ShellAsync($"ip -o addr show to {address}", cancellationToken)).Length > 0)
                holders.Add(node);
        }

        return holders;
    }
}

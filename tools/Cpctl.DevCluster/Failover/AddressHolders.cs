using Cpctl.DevCluster.Nodes;

namespace Cpctl.DevCluster.Failover;

/// <summary>Who has an address, by the nodes' kernels.</summary>
public static class AddressHolders
{
    /// <param name="nodes">They must be running.</param>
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

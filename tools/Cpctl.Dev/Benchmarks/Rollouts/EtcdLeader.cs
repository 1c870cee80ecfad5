using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.Dev.Benchmarks.Rollouts;

/// <summary>Finds the node of the etcd leader in the ControlPlane's status.</summary>
internal static class EtcdLeader
{
    public static async Task<Node> FindAsync(IReadOnlyList<Node> nodes, CancellationToken cancellationToken)
    {
        var members = (await new ControlPlaneEdit(nodes[0]).ReadAsync(cancellationToken))["status"]!["etcd"]!["members"]!.AsArray();
        var leader = (string?)members.FirstOrDefault(member => (bool?)member!["isLeader"] == true)?["name"];
        return nodes.FirstOrDefault(node => node.Name == leader)
            ?? throw new InvalidOperationException("The control plane's status names no etcd leader.");
    }
}

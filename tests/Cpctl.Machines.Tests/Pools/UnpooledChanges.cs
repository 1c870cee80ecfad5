using Cpctl.Api.Contract.Resources;
using Cpctl.Machines.Pools;
using Cpctl.TestSupport;

namespace Cpctl.Machines.Tests.Pools;

internal static class UnpooledChanges
{
    /// <summary>The next changes, each as "kind node", for workers without a pool whose kubelets have the given version.</summary>
    public static string Next(ControlPlane cluster, ControlPlaneNode[] nodes, string running)
    {
        KubeNode[] kubeNodes = [.. nodes.Select(node => Waves.Node(node.Metadata.Name!, running))];
        var view = PoolRollouts.Of(PoolRollouts.Unpooled, cluster, nodes, kubeNodes, new Dictionary<string, Secret>(), Waves.Now);
        var workers = WorkerSettingsRollout.Of(cluster, [], [], [], Waves.Now);
        var changes = NodeChangePlanner.Next(cluster, [view], workers, nodes, kubeNodes, Waves.Now);
        return string.Join(", ", changes.Select(change => $"{change.GetType().Name} {change.Node.Metadata.Name}"));
    }
}

using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;

namespace Cpctl.Cluster.Drains;

/// <summary>
/// Drains a node that is about to be removed, by the rules of <see cref="DrainController"/>. It runs in the CLI, so it works with an
/// operator of any release. Its cordon lacks the operator's annotation, so the operator does not undo it.
/// </summary>
/// <param name="progress">Receives progress messages.</param>
public sealed class RemovalDrain(IKubernetesClient api, TimeProvider time, TextWriter progress)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>Returns when the pods are gone, or as soon as the node is not ready: pods on a dead machine never terminate.</summary>
    /// <exception cref="CpctlException">Exit code 1: pods remain at the time limit. The node stays cordoned.</exception>
    public Task RunAsync(string name, CancellationToken cancellationToken)
    {
        var drain = new NodeDrain();
        return new ClusterStateWaiter(time, progress, Interval).UntilAsync(
            $"the pods of {name} to leave",
            Limit,
            async token =>
            {
                drain = await AdvanceAsync(name, drain, token);
                return drain.Message;
            },
            $"Make room for these pods or relax their budgets, and run the same command again. {name} stays cordoned: "
                + $"`kubectl uncordon {name}` undoes that, and `cpctl node remove {name} --skip-drain` removes the node as it is.",
            cancellationToken
        );
    }

    /// <returns>The drain's next state, which has no message when nothing is left to wait for.</returns>
    private async Task<NodeDrain> AdvanceAsync(string name, NodeDrain drain, CancellationToken cancellationToken)
    {
        var node = await api.TryGetAsync(ResourceTypes.Nodes, null, name, cancellationToken);
        if (node is null || !node.IsReady())
            return new NodeDrain { State = NodeDrain.Done };

        if (node.Spec?.Unschedulable != true)
        {
            // Cordon the node, but evict nothing yet. The next pass lists its pods, after the scheduler has seen the cordon.
            var cordon = new JsonObject { ["spec"] = new JsonObject { ["unschedulable"] = true } };
            await api.MergePatchAsync(ResourceTypes.Nodes, null, name, cordon, cancellationToken);
            return new NodeDrain { Message = "the node is cordoned" };
        }

        var onNode = new ListOptions { FieldSelector = $"spec.nodeName={name}" };
        var remaining = new List<(Pod, string)>();
        foreach (
            var pod in PodEvictionPlanner.Remaining(drain, await api.ListSelectedAsync(ResourceTypes.Pods, null, onNode, cancellationToken))
        )
        {
            remaining.Add((pod, await DrainController.EvictAsync(api, pod, cancellationToken)));
        }
        return PodEvictionPlanner.After(drain, remaining, new DrainSpec(), time.GetUtcNow());
    }
}

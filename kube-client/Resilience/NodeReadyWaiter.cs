using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;

namespace Cpctl.KubeClient.Resilience;

/// <summary>Polls the named Nodes until each has been Ready once. A Node that was Ready is not read again.</summary>
public sealed class NodeReadyWaiter(IKubernetesClient api, TimeProvider time, Action<string> report)
{
    /// <summary>Each poll stops reading Nodes once it has found this many that are not Ready.</summary>
    private const int Batch = 10;

    /// <summary>How long to wait for Nodes to become Ready. A node that has just joined must first start its network plugin.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    public Task RunAsync(IEnumerable<string> nodes, CancellationToken cancellationToken)
    {
        var waiting = nodes.ToList();
        return new ClusterStateWaiter(time, report, TimeSpan.FromMilliseconds(500)).UntilAsync(
            "the nodes to be ready",
            Limit,
            token => MissingAsync(waiting, token),
            "`kubectl describe node NAME` says why; most often the network plugin does not start. Then run the same command again.",
            cancellationToken
        );
    }

    /// <summary>
    /// Runs a change that restarts the nodes' kubelets, then waits for the Nodes that were Ready before it. A restarted kubelet can report
    /// NotReady for ten seconds, and its pods get no traffic meanwhile.
    /// </summary>
    public async Task AroundAsync(IEnumerable<string> nodes, Func<Task> change, CancellationToken cancellationToken)
    {
        List<string> ready = [];
        foreach (var node in nodes)
        {
            if (await new ApiStartupRetry(time).TryAsync(() => IsReadyAsync(node, cancellationToken), cancellationToken))
                ready.Add(node);
        }

        await change();
        await RunAsync(ready, cancellationToken);
    }

    private async Task<bool> IsReadyAsync(string node, CancellationToken cancellationToken) =>
        (await api.TryGetAsync(ResourceTypes.Nodes, null, node, cancellationToken))?.IsReady() == true;

    /// <param name="waiting">The nodes that have not been ready yet. Those that are ready now are removed.</param>
    private async Task<string?> MissingAsync(List<string> waiting, CancellationToken cancellationToken)
    {
        var unready = 0;
        while (unready < Math.Min(waiting.Count, Batch))
        {
            if (await IsReadyAsync(waiting[unready], cancellationToken))
                waiting.RemoveAt(unready);
            else
                unready++;
        }

        return unready == 0 ? null : $"not ready: {NameList.Of(waiting.Take(unready))}";
    }
}

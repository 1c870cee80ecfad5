using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;

namespace Cpctl.Workstation.OnNode;

/// <summary>Polls the named Nodes until each has been Ready once. A Node that was Ready is not read again.</summary>
public sealed class NodeReadyWaiter(IKubernetesClient api, TimeProvider time, TextWriter progress)
{
    /// <summary>Each poll stops reading Nodes once it has found this many that are not Ready.</summary>
    private const int Batch = 10;

    /// <summary>How long to wait for Nodes to become Ready. A node that has just joined must first start its network plugin.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    public Task RunAsync(IEnumerable<string> nodes, CancellationToken cancellationToken)
    {
        var waiting = nodes.ToList();
        return new ClusterStateWaiter(time, progress, TimeSpan.FromMilliseconds(500)).UntilAsync(
            "the nodes to be ready",
            Limit,
            token => MissingAsync(waiting, token),
            "`kubectl describe node NAME` says why; most often the network plugin does not start. Then run the same command again.",
            cancellationToken
        );
    }

    /// <param name="waiting">The nodes that have not been ready yet. Those that are ready now are removed.</param>
    private async Task<string?> MissingAsync(List<string> waiting, CancellationToken cancellationToken)
    {
        var unready = 0;
        while (unready < Math.Min(waiting.Count, Batch))
        {
            if ((await api.TryGetAsync(ResourceTypes.Nodes, null, waiting[unready], cancellationToken))?.IsReady() == true)
                waiting.RemoveAt(unready);
            else
                unready++;
        }

        return unready == 0 ? null : $"not ready: {NameList.Of(waiting.Take(unready))}";
    }
}

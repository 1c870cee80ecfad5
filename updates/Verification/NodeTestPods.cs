using Cpctl.Api.Contract.Checks;
using Cpctl.KubeClient;

namespace Cpctl.Updates.Verification;

/// <summary>The running test pods, one per node, ordered by node.</summary>
internal sealed class NodeTestPods(IReadOnlyList<NodeTestPod> all)
{
    /// <summary>The number of peers that each pod probes: enough to find an isolated node, and still cheap in a large cluster.</summary>
    private const int MostPeers = 3;

    private const int PodsAtOnce = 50;

    public int Count => all.Count;

    /// <summary>Checks the pods in batches. A failed request becomes a problem of that pod's node.</summary>
    public async Task<CheckFindings> CheckAsync(Func<NodeTestPod, Task<IEnumerable<Finding>>> check)
    {
        if (all.Count == 0)
            return CheckFindings.Skipped("no node runs a test pod");

        List<Finding> problems = [];
        foreach (var batch in all.Chunk(PodsAtOnce))
            problems.AddRange((await Task.WhenAll(batch.Select(TryAsync))).SelectMany(found => found));
        var failed = problems.Select(problem => problem.About).Distinct(StringComparer.Ordinal).Count();
        return CheckFindings.Of($"{all.Count - failed} of {all.Count} nodes", [.. problems]);

        async Task<Finding[]> TryAsync(NodeTestPod pod)
        {
            try
            {
                return [.. await check(pod)];
            }
            catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException)
            {
                var remedy =
                    $"Check that every API server reaches port 10250 on {pod.Node}, and the kubelet's log: `journalctl -u kubelet`.";
                return [new Finding(Severity.Error, pod.Node, e.Message, remedy)];
            }
        }
    }

    /// <summary>Returns the test pods that <paramref name="pod"/> probes: the next few in the list, wrapping around at the end.</summary>
    public IReadOnlyList<NodeTestPod> PeersOf(NodeTestPod pod) =>
        [.. all.Concat(all).SkipWhile(other => other != pod).Skip(1).Take(Math.Min(MostPeers, all.Count - 1))];
}

/// <param name="Node">Where it runs.</param>
/// <param name="Ip">Its address in the pod network.</param>
internal sealed record NodeTestPod(string Node, string Name, string Ip);

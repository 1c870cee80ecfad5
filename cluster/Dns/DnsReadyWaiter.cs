using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;

namespace Cpctl.Cluster.Dns;

/// <summary>Waits until the cluster's DNS serves from the nodes that remain after a removal.</summary>
/// <param name="progress">Receives progress messages.</param>
public sealed class DnsReadyWaiter(IKubernetesClient api, TimeProvider time, TextWriter progress)
{
    private const string Selector = "k8s-app=kube-dns";

    /// <summary>
    /// The timeout for DNS to serve. A removed node's pods are deleted after about a minute, and a new pod may have to pull its image.
    /// </summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>Waits until DNS pods serve on the remaining nodes. Returns at once if the cluster has no DNS pods.</summary>
    /// <exception cref="CpctlException">Exit code 1: DNS does not serve at the time limit.</exception>
    public Task RunAsync(CancellationToken cancellationToken) =>
        new ClusterStateWaiter(time, progress, Interval).UntilAsync(
            "the cluster's DNS",
            Limit,
            MissingAsync,
            $"Check the DNS pods (`kubectl -n kube-system get pods -l {Selector}`), and run the same command again.",
            cancellationToken
        );

    private static bool Serves(Pod pod) =>
        pod.Metadata.DeletionTimestamp is null
        && pod.Status?.Conditions.Any(condition => condition is { Type: "Ready", Status: ConditionStatus.True }) == true;

    private async Task<string?> MissingAsync(CancellationToken cancellationToken)
    {
        var pods = await api.ListAllAsync(ResourceTypes.Pods, "kube-system", Selector, cancellationToken);
        foreach (var pod in pods.Where(Serves))
        {
            // Wait until a removed node's pod is deleted. It looks ready until then, so a scale-down might keep it and delete a working pod
            // instead.
            if (pod.Spec?.NodeName is { } node && await api.TryGetAsync(ResourceTypes.Nodes, null, node, cancellationToken) is null)
                return $"pod {pod.Metadata.Name} is still listed on the removed node {node}";
        }

        return pods.Count == 0 || pods.Any(Serves) ? null : "no DNS pod is ready";
    }
}

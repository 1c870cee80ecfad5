using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal.Cri;

namespace Cpctl.NodeLocal.Kubelets;

/// <summary>
/// Stops static pods whose manifests have been removed. It does not wait out their termination grace period, as they have no clients.
/// </summary>
public sealed class StaticPodStopper(ICri cri, string nodeName, Polling polling)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    /// <param name="podNames">Pod names without the node name suffix.</param>
    /// <param name="grace">How long a container may take to exit before it is killed.</param>
    public Task UntilGoneAsync(
        IReadOnlyCollection<string> podNames,
        TimeSpan grace,
        Action<string> report,
        CancellationToken cancellationToken
    ) =>
        polling.UntilAsync(
            $"{string.Join(", ", podNames)} to stop",
            Limit,
            async token =>
            {
                try
                {
                    var running = await RunningAsync(podNames, token);
                    await Task.WhenAll(running.Select(container => cri.StopContainerAsync(container.Id, grace, token)));
                    return running.Count == 0 ? null : $"containers that still run: {running.Count}";
                }
                catch (CriException e)
                {
                    return e.Message;
                }
            },
            report,
            "Check the logs of the kubelet and containerd, then run the same command again.",
            cancellationToken
        );

    private async Task<List<CriContainer>> RunningAsync(IReadOnlyCollection<string> podNames, CancellationToken cancellationToken)
    {
        var containers = await Task.WhenAll(
            podNames.Select(pod =>
                cri.ListContainersAsync(
                    null,
                    new Dictionary<string, string> { [CriLabels.PodName] = $"{pod}-{nodeName}" },
                    cancellationToken
                )
            )
        );
        return
        [
            .. containers
                .SelectMany(found => found)
                .Where(container => container.State is CriContainerState.Running or CriContainerState.Created),
        ];
    }
}

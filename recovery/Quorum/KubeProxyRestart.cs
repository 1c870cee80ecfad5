using Cpctl.NodeLocal.Cri;

namespace Cpctl.Recovery.Quorum;

/// <summary>
/// Stops this node's kube-proxy after a quorum recovery, so that the kubelet restarts it; its rules stay in the kernel meanwhile. Otherwise
/// its watches would back off for about 90 s, because of the outage and then because their resourceVersion was compacted. Deleting its pod
/// would not help, because the kubelet's watch backs off in the same way.
/// </summary>
public static class KubeProxyRestart
{
    /// <returns>A line with a warning if the runtime failed; otherwise empty.</returns>
    public static async Task<string> RunAsync(ICri cri, CancellationToken cancellationToken)
    {
        var labels = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            [CriLabels.PodNamespace] = "kube-system",
            [CriLabels.ContainerName] = "kube-proxy",
        };
        try
        {
            var containers = await cri.ListContainersAsync(null, labels, cancellationToken);
            foreach (var container in containers.Where(one => one.State == CriContainerState.Running))
                await cri.StopContainerAsync(container.Id, TimeSpan.FromSeconds(2), cancellationToken);
            return "";
        }
        catch (CriException e)
        {
            return $"kube-proxy was not restarted: {e.Message}. It reconnects by itself; until then, Services may be out of date.\n";
        }
    }
}

using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Node.Cri;
using Cpctl.StaticPods.Rendering.Components;

namespace Cpctl.StaticPods.Agent.Etcd;

/// <summary>
/// Stops an etcd that no other member stands in for, as soon as its writes are done. After SIGTERM etcd takes no new request, and waits
/// for watches, which never end, until it is killed: every request of the cluster would wait for the whole grace period.
/// </summary>
/// <param name="stop">As <see cref="ICri.StopContainerAsync"/>.</param>
/// <param name="readMetrics">The member's metrics as Prometheus text; null when it does not answer.</param>
/// <param name="time">Clock.</param>
internal sealed class EtcdDrain(
    Func<string, TimeSpan, CancellationToken, Task> stop,
    Func<CancellationToken, Task<string?>> readMetrics,
    TimeProvider time
)
{
    /// <summary>For clients to hear that they must send nothing more, and for the last answers to reach them.</summary>
    internal static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>Writes that take longer than this fail, as they do when the kubelet stops the pod.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(EtcdManifest.GracePeriodSeconds);

    /// <summary>Of this node's member, which serves its metrics until it ends.</summary>
    public static EtcdDrain OfNode(ICri cri, TimeProvider time) => new(cri.StopContainerAsync, ReadLocalMetricsAsync, time);

    /// <summary>Returns when the container has stopped.</summary>
    /// <exception cref="CriException">The container runtime does not answer.</exception>
    public async Task StopAsync(string containerId, CancellationToken cancellationToken)
    {
        var stopping = stop(containerId, Grace, cancellationToken);

        // Twice in a row: a write that arrived just before the first look may not have been counted yet.
        var quietLooks = 0;
        while (quietLooks < 2 && await Task.WhenAny(stopping, Task.Delay(Pause, time, cancellationToken)) != stopping)
        {
            cancellationToken.ThrowIfCancellationRequested();
            quietLooks = HasNoPendingWrite(await readMetrics(cancellationToken)) ? quietLooks + 1 : 0;
        }

        if (!stopping.IsCompleted)
            await stop(containerId, TimeSpan.Zero, cancellationToken);
        await stopping;
    }

    private static async Task<string?> ReadLocalMetricsAsync(CancellationToken cancellationToken)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = Grace };
        try
        {
            return await http.GetStringAsync(new Uri($"http://127.0.0.1:{ComponentPorts.EtcdMetrics}/metrics"), cancellationToken);
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }

    private static bool HasNoPendingWrite(string? metrics) =>
        metrics?.Contains("\netcd_server_proposals_pending 0\n", StringComparison.Ordinal) == true;
}

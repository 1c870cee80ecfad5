using Cpctl.Api.Contract.Configuration;
using Cpctl.KubeClient;
using Cpctl.NodeLocal.Cri;
using Cpctl.StaticPods.Rendering.Components;

namespace Cpctl.Agent.Etcd;

/// <summary>
/// Stops etcd as soon as its pending writes are done. Used when the API server can't be redirected to another member. After SIGTERM etcd
/// accepts no new requests but waits for watches, which never end, so the cluster would otherwise stall for the whole grace period.
/// </summary>
/// <param name="stop">As <see cref="ICri.StopContainerAsync"/>.</param>
/// <param name="readMetrics">The member's metrics as Prometheus text; null when it does not answer.</param>
internal sealed class EtcdGracefulStop(
    Func<string, TimeSpan, CancellationToken, Task> stop,
    Func<CancellationToken, Task<string?>> readMetrics,
    TimeProvider time
)
{
    /// <summary>
    /// The interval between checks for pending writes. Meanwhile etcd's clients get their last responses and learn that etcd is stopping.
    /// </summary>
    internal static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>The grace period for stopping etcd. Writes that take longer fail, as they do when the kubelet stops the pod.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(EtcdManifest.GracePeriodSeconds);

    /// <summary>Creates an instance that reads pending writes from the local etcd's metrics, served until etcd exits.</summary>
    public static EtcdGracefulStop OfNode(ICri cri, TimeProvider time) => new(cri.StopContainerAsync, ReadLocalMetricsAsync, time);

    /// <summary>Stops the etcd container once its pending writes are done, and returns when it has stopped.</summary>
    /// <exception cref="CriException">The container runtime does not answer.</exception>
    public async Task StopAsync(string containerId, CancellationToken cancellationToken)
    {
        var stopping = stop(containerId, Grace, cancellationToken);

        // Wait for two polls in a row without pending writes: the first poll may miss a write that has just arrived.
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
        using var http = Network.Current.Client(new SocketsHttpHandler { UseProxy = false }, Grace);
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

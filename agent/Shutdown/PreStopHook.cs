using System.Text.Json;
using Cpctl.Agent.LocalApi;
using Cpctl.Agent.Observing;
using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Configuration;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rendering.Components;

namespace Cpctl.Agent.Shutdown;

/// <summary>
/// Serves the HTTP preStop hook that <see cref="GracefulShutdown"/> defines; the kubelet stops the pod once the hook returns. Any local
/// process can call the hook, so this class trusts only files that root has written: the kubelet's shutdown state file and the manifests.
/// </summary>
internal sealed class PreStopHook(
    NodePaths paths,
    PodObserver pods,
    ICri cri,
    ShutdownRequest shutdown,
    AgentStatusView view,
    TimeProvider time
)
{
    private readonly DateTimeOffset _started = time.GetUtcNow();

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (KubeletShutsDown() && view.Report?.PendingHandOver() is not null)
        {
            await shutdown.RenewAsync(cancellationToken);
            await Task.Delay(Polling.Interval, time, cancellationToken);
        }

        await StopReplacedEtcdAsync(cancellationToken);
    }

    /// <summary>
    /// Whether the kubelet's state file records a node shutdown in progress. Ignores a record from before this agent started: the machine
    /// may have powered off before the kubelet recorded the end.
    /// </summary>
    private bool KubeletShutsDown()
    {
        try
        {
            using var record = JsonDocument.Parse(File.ReadAllBytes(paths.KubeletShutdownFile));
            var start = record.RootElement.GetProperty("startTime").GetDateTimeOffset();
            return start >= _started && !(record.RootElement.TryGetProperty("endTime", out var end) && end.GetDateTimeOffset() >= start);
        }
        catch (Exception e) when (e is IOException or JsonException or KeyNotFoundException or FormatException or InvalidOperationException)
        {
            return false;
        }
    }

    /// <summary>
    /// Stops an etcd container whose manifest a rollout has removed, with a shorter grace period than the pod's. The pod's period is sized
    /// for a node shutdown, and etcd would spend all of it waiting for watches to end.
    /// </summary>
    private async Task StopReplacedEtcdAsync(CancellationToken cancellationToken)
    {
        foreach (var run in await pods.ObserveAsync(cancellationToken))
        {
            if (
                run is { IsRunning: true, ContainerId: { } container }
                && ManifestFile.ComponentOf(run.PodName) == ComponentNames.Etcd
                && !File.Exists(paths.Manifest(run.PodName))
            )
            {
                await cri.StopContainerAsync(container, TimeSpan.FromSeconds(EtcdManifest.GracePeriodSeconds), cancellationToken);
            }
        }
    }
}

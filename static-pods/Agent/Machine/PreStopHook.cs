using System.Text.Json;
using Cpctl.Api.Kubernetes.Resilience;
using Cpctl.Api.Node;
using Cpctl.Api.Node.Cri;
using Cpctl.StaticPods.Agent.LocalApi;
using Cpctl.StaticPods.Agent.Observing;
using Cpctl.StaticPods.Agent.Planning;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rendering.Components;

namespace Cpctl.StaticPods.Agent.Machine;

/// <summary>
/// Answers the hook of <see cref="GracefulShutdown"/>; the kubelet stops a pod when the answer comes. Anybody on the node can call the
/// hook, so it acts only on what root has written: the kubelet's record of a shutdown, and the manifests.
/// </summary>
internal sealed class PreStopHook(NodePaths paths, PodObserver pods, ICri cri, ShutdownRequest shutdown, LocalView view, TimeProvider time)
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

    /// <summary>A record without an end may be left from before the boot: the machine went down before the kubelet had finished.</summary>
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

    /// <summary>The pod's grace period is long enough for a hand-over. In a rollout, etcd would spend it waiting for watches.</summary>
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

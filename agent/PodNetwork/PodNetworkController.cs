using Cpctl.Agent.ClusterApi;
using Cpctl.Agent.Platform;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Links;

namespace Cpctl.Agent.PodNetwork;

/// <summary>
/// Sets up and repairs the pod network (spec.podNetwork) on this node. It reads the settings from the node's disk, so a change takes effect
/// when a rollout reaches the node. Until it has listed the Node objects, it leaves the network as it is.
/// </summary>
/// <param name="nodes">The cache of all Nodes. This controller runs it, but only once the node has a pod network.</param>
/// <param name="committed">Reads the settings of the node's last good revision; null if there is none.</param>
internal sealed class PodNetworkController(
    NodePaths paths,
    NodeIdentity node,
    Informer<KubeNode> nodes,
    PodNetworkSetup setup,
    Func<ControlPlaneSpec?> committed,
    TimeProvider time
) : IController
{
    /// <summary>How often the controller repairs what other programs have removed. A change of a Node wakes it at once.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    /// <summary>The pause while the settings or the Nodes are not known yet. It is short, because a new node's pods are waiting.</summary>
    private static readonly TimeSpan StartInterval = TimeSpan.FromMilliseconds(500);

    private readonly WakeupSignal _wakeup = new(time);
    private readonly TaskCompletionSource _isNeeded = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public string Name => "pod-network";

    internal Func<IReadOnlyList<NetworkLink>> Links { get; init; } = () => AgentHost.Current.Links;

    /// <summary>Whether an update of a Node leaves its subnets and addresses as they are.</summary>
    public static bool IsRoutine(KubeNode before, KubeNode now) =>
        (before.Spec?.PodCIDRs ?? []).SequenceEqual(now.Spec?.PodCIDRs ?? [], StringComparer.Ordinal)
        && (before.Status?.Addresses ?? []).SequenceEqual(now.Status?.Addresses ?? []);

    /// <summary>Applies new settings at once, so that a verification after their rollout tests them.</summary>
    public void Wake() => _wakeup.Set();

    public Task RunAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(
            WatchNodesAsync(cancellationToken),
            new PeriodicLoop(Name, time) { Pause = _wakeup.PauseAsync }.RunAsync(RoundAsync, cancellationToken)
        );

    /// <returns>The pause before the next round.</returns>
    internal async Task<TimeSpan> RoundAsync(CancellationToken cancellationToken)
    {
        if (RevisionSettingsFile.TryRead(paths) is not { } spec)
            return StartInterval;

        if (spec.PodNetwork is not { } network)
        {
            // Remove the network only if the last good revision has none too: new settings may be rolled back, or their file be damaged.
            if (setup.IsInstalled && committed() is { PodNetwork: null })
                await setup.StopPodsAndRemoveAsync(cancellationToken);
            return Interval;
        }

        if (CniConfiguration.Preferred(paths).Select(paths.OnNode).FirstOrDefault() is { } other)
        {
            TrackedWorkAttempt.Fail(
                $"containerd uses {other} instead of spec.podNetwork",
                "Remove the other network plugin and this file, or remove spec.podNetwork."
            );
            return Interval;
        }

        _isNeeded.TrySetResult();
        if (!nodes.HasSynced)
            return StartInterval;

        if (PodNetworkPlan.Of(spec.Networking, network.Vxlan, node, nodes.List(), Links()) is { } plan)
            await setup.ApplyAsync(plan, cancellationToken);
        return Interval;
    }

    private async Task WatchNodesAsync(CancellationToken cancellationToken)
    {
        await _isNeeded.Task.WaitAsync(cancellationToken);
        nodes.Subscribe(_ => _wakeup.Set());
        await nodes.RunAsync(cancellationToken);
    }
}

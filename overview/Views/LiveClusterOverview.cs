using System.Net;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Overview.Views;

/// <summary>
/// Keeps one view of the cluster up to date for any number of clients. A watch can die silently, so the ControlPlane is also read every two
/// seconds; the view counts as current only while that read works and the watch keeps up.
/// </summary>
public sealed class LiveClusterOverview(IKubernetesClient api, TimeProvider time)
{
    /// <summary>The debounce interval: changes within it produce one update of the view.</summary>
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan ProbeEvery = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ProbeLimit = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan ListLimit = TimeSpan.FromSeconds(30);

    private volatile PublishedOverviewSnapshot _shown = new(Connecting);
    private volatile bool _hasChanged;

    /// <summary>The placeholder snapshot until the first request has finished.</summary>
    public static OverviewSnapshot Connecting { get; } = new(null, null, "connecting to the API server");

    public OverviewSnapshot OverviewSnapshot => _shown.OverviewSnapshot;

    /// <summary>Reads the cluster view once.</summary>
    public static async Task<OverviewSnapshot> ReadAsync(IKubernetesClient api, TimeProvider time, CancellationToken cancellationToken)
    {
        var cluster = await new RolloutObjectReader(api).ControlPlaneAsync(cancellationToken);
        await using var watch = new ClusterWatch(api, time, () => { });
        await WithinAsync(ListLimit, watch.StartAsync, time, cancellationToken);
        return new OverviewSnapshot(watch.Picture(watch.Cluster ?? cluster), time.GetUtcNow(), Lost: null);
    }

    /// <summary>
    /// Waits for a snapshot that is newer than the given one. While the API answers, one arrives at least every few seconds.
    /// </summary>
    public async Task<OverviewSnapshot> NextAsync(OverviewSnapshot? after, CancellationToken cancellationToken)
    {
        if (_shown is var shown && ReferenceEquals(shown.OverviewSnapshot, after))
            await shown.Replaced.Task.WaitAsync(cancellationToken);
        return OverviewSnapshot;
    }

    /// <summary>Runs until it is cancelled. After the first successful read, API errors no longer end it.</summary>
    /// <exception cref="KubernetesApiException">The user may not read the status.</exception>
    /// <exception cref="CpctlException">The cluster has no ControlPlane.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await FollowAsync(cancellationToken);
            }
            catch (Exception e)
                when (!cancellationToken.IsCancellationRequested
                    && (
                        e is TimeoutException
                        || TransientApiErrorClassifier.Is(e)
                        || (OverviewSnapshot.Picture is not null && e is KubernetesApiException or CpctlException)
                    )
                )
            {
                var isRefusal = e is CpctlException or KubernetesApiException { Status: < HttpStatusCode.InternalServerError };
                var why = e is TimeoutException or CpctlException ? e.Message : ApiRejectionClassifier.Explain(e);
                Show(OverviewSnapshot with { Lost = isRefusal ? why : $"the API server does not answer: {why}" });
            }

            await Task.Delay(ProbeEvery / 2, time, cancellationToken);
        }
    }

    private static async Task WithinAsync(
        TimeSpan limit,
        Func<CancellationToken, Task> work,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        using var timer = new CancellationTokenSource(limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timer.Token);
        try
        {
            await work(either.Token);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException($"waited {GoDuration.Format(limit)}", e);
        }
    }

    private async Task FollowAsync(CancellationToken cancellationToken)
    {
        // Read without the probe's timeout the first time, because a kubeconfig's exec plugin may wait for the user to log in.
        var read = OverviewSnapshot.Picture is null
            ? await new RolloutObjectReader(api).ControlPlaneAsync(cancellationToken)
            : await ProbeAsync(cancellationToken);
        await using var watch = new ClusterWatch(api, time, () => _hasChanged = true);
        await WithinAsync(ListLimit, watch.StartAsync, time, cancellationToken);
        var (probedAt, behind) = (time.GetTimestamp(), (string?)null);
        _hasChanged = true;
        while (true)
        {
            if (time.GetElapsedTime(probedAt) >= ProbeEvery)
            {
                read = await ProbeAsync(cancellationToken);
                var cached = watch.Cluster?.Metadata.ResourceVersion;
                if (watch.IsFailing || (cached != read.Metadata.ResourceVersion && cached == behind))
                    throw new TimeoutException("a watch has stopped");
                (probedAt, behind, _hasChanged) = (time.GetTimestamp(), cached == read.Metadata.ResourceVersion ? null : cached, true);
            }

            if (_hasChanged)
            {
                _hasChanged = false;
                Show(new OverviewSnapshot(watch.Picture(watch.Cluster ?? read), time.GetUtcNow(), Lost: null));
            }

            await Task.Delay(Tick, time, cancellationToken);
        }
    }

    private async Task<ControlPlane> ProbeAsync(CancellationToken cancellationToken)
    {
        ControlPlane? read = null;
        await WithinAsync(
            ProbeLimit,
            async token => read = await new RolloutObjectReader(api).ControlPlaneAsync(token),
            time,
            cancellationToken
        );
        return read!;
    }

    private void Show(OverviewSnapshot snapshot)
    {
        var before = _shown;
        _shown = new PublishedOverviewSnapshot(snapshot);
        before.Replaced.SetResult();
    }

    private sealed record PublishedOverviewSnapshot(OverviewSnapshot OverviewSnapshot)
    {
        public TaskCompletionSource Replaced { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

using Cpctl.Agent.Certificates;
using Cpctl.Agent.ClusterApi;
using Cpctl.Agent.Etcd;
using Cpctl.Agent.Logging;
using Cpctl.Agent.Observing;
using Cpctl.Agent.Planning;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Membership;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal.Images;
using Cpctl.NodeLocal.Registries;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.MainLoop;

/// <summary>
/// The agent's main loop: observes the node, plans one step, reports it and executes it. Ends when another agent on this node takes over,
/// or when a cluster restored from a backup replaces this cluster.
/// </summary>
internal sealed class AgentLoop(
    NodeDependencies parts,
    StagedRevisionProvider revisions,
    NodeObserver observer,
    StepExecutor executor,
    IAgentApi api,
    NodeStatusReporter statusReporter,
    WakeupSignal wakeup,
    TimeProvider time,
    ILogger logger
)
{
    private static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LastRetry = TimeSpan.FromSeconds(10);

    /// <summary>The pause after a registry has rate-limited a pull. Rejected requests also count against its limit.</summary>
    private static readonly TimeSpan RateLimited = TimeSpan.FromMinutes(1);

    private readonly StepDisruptionGuard _grants = new(parts, logger);
    private readonly RegistrySettingsUpdater _registries = new(statusReporter.NodeName, parts, api, time, logger);
    private readonly ConditionWaitTimer _clock = new(time);
    private readonly CertificateCheckScheduler _certificates = new(time);
    private readonly long _started = time.GetTimestamp();
    private int _failures;
    private ApplyStep? _step;

    /// <summary>Runs until it is cancelled, another agent on this node takes over, or a restored cluster replaces this one.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var (outcome, pause) = await TurnAsync(cancellationToken);
            if (outcome == StepOutcome.HandedOver)
                return;

            if (pause > TimeSpan.Zero)
                await wakeup.PauseAsync(pause, cancellationToken);
        }
    }

    /// <summary>Runs one iteration.</summary>
    /// <returns>The outcome, and the pause before the next iteration.</returns>
    internal async Task<(StepOutcome Outcome, TimeSpan Pause)> TurnAsync(CancellationToken cancellationToken)
    {
        _step = null;
        FailureTracker.Current = parts.Failures;
        try
        {
            await (parts.Upkeep?.RunAsync(cancellationToken) ?? Task.CompletedTask);
            if (await AttemptAsync("following the node's spec", FollowSpecAsync, cancellationToken))
                return (StepOutcome.HandedOver, TimeSpan.Zero);

            await RenewCertificatesAsync(cancellationToken);
            return await AttemptAsync("observing the node", ObserveAsync, cancellationToken) is { } node
                ? await ActAsync(node, cancellationToken)
                : (StepOutcome.Waiting, FirstRetry);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            // No error may end the agent: report it and retry.
            return (StepOutcome.Waiting, Failed(e));
        }
    }

    private Task<T> AttemptAsync<T>(string activity, Func<CancellationToken, Task<T>> work, CancellationToken cancellationToken) =>
        new TrackedWorkAttempt(activity, TrackedWorkAttempt.DefaultLimit, time).RunAsync(work, cancellationToken);

    /// <summary>Stores the desired state from the API, and returns whether a restored cluster replaces this one.</summary>
    private async Task<bool> FollowSpecAsync(CancellationToken cancellationToken)
    {
        await StoreDesiredStateAsync(cancellationToken);
        if (DetectSuccessor())
            return true;

        if (api.Node?.Spec.RegisterNode is { } request && request != parts.Memory.State.RegisteredNode)
            executor.RegisterNode(request);

        await _registries.FollowAsync(cancellationToken);
        return false;
    }

    /// <summary>Observes the node's current state; null while the node has no revision to run.</summary>
    private async Task<NodeObservation?> ObserveAsync(CancellationToken cancellationToken)
    {
        if (parts.Memory.State.Effective is not { } number)
        {
            statusReporter.Observed(null, WaitTimerKeys.ForOthers("the operator has not assigned a revision yet"));
            return null;
        }

        if (await revisions.TryGetAsync(number, cancellationToken) is not { } target)
        {
            var why = $"revision {number} is not on this node and can't be fetched from the API server: {revisions.Problem}";
            statusReporter.Observed(null, WaitTimerKeys.ForOthers(why));
            return null;
        }

        statusReporter.Target(number);
        _clock.Advance(number);
        var node = await observer.ObserveAsync(
            target,
            Hints(target.Rollout),
            _clock.Waited,
            RolloutTimeouts.Of(target.Rollout),
            cancellationToken
        );
        var now = time.GetUtcNow();
        node = node with
        {
            ObservedAt = now,
            AgentUptime = time.GetElapsedTime(_started),
            IsPullBackingOff = node.ImageProblem?.RetryAt > now,
            FailingStep = _clock.FailingStep,
        };
        Remember(node);
        await OwnCrashReporter.ReportAsync(node, parts.Cri, parts.Failures, cancellationToken);
        if (IsShutOut(node))
            node = node with { Etcd = node.Etcd with { State = EtcdMemberListState.NotListed } };
        if (IsRemoved(node) || IsDemoted(node))
        {
            parts.Memory.Update(state => state with { IsLeaving = true, HasLeft = state.HasLeft || api.IsForgotten });
            node = node with { IsLeaving = true };
        }

        node = await parts.Checks.RunAsync(node, cancellationToken);
        _registries.Observed(node);
        statusReporter.Observed(node, _step = await _grants.CheckAsync(ApplyStepPlanner.Next(node), node, cancellationToken));
        return node;
    }

    private async Task<(StepOutcome Outcome, TimeSpan Pause)> ActAsync(NodeObservation node, CancellationToken cancellationToken)
    {
        var step = _step!;
        _clock.WaitFor((step as ApplyStep.Wait)?.Key);
        var outcome = await new TrackedWorkAttempt("changing the node", StepTimeouts.Of(step), time)
        {
            Step = step.IsAction ? step.Text : null,
        }.RunAsync(token => ExecuteAsync(step, node, token), cancellationToken);
        statusReporter.Done(step, node.Target.Number);
        _failures = 0;
        _clock.Succeeded();

        return (outcome, PollIntervals.After(step, outcome, node, _grants.IsHeldBack));
    }

    private async Task<StepOutcome> ExecuteAsync(ApplyStep step, NodeObservation node, CancellationToken cancellationToken)
    {
        // Keep reporting a failed image pull until it is retried, so that the wait in between does not clear the error.
        var missing = node.MissingImages.Append(node.ImageMissingForRestart);
        if (step is ApplyStep.Wait && node.ImageProblem is { } problem && missing.Contains(problem.Image, StringComparer.Ordinal))
            TrackedWorkAttempt.Fail($"image {problem.Image} can't be pulled: {problem.Reason}");

        var running = executor.ExecuteAsync(step, node, cancellationToken);

        // Keep refreshing the node's status during these steps, because they can wait minutes for the container runtime.
        var isLong = step is ApplyStep.PullImage or ApplyStep.Stop or ApplyStep.Restart { Drains: false };
        while (isLong && !await EndsWithinAsync(running, PollIntervals.Idle))
        {
            try
            {
                var (hints, settings) = (Hints(node.Target.Rollout), node.Settings);
                statusReporter.Observed(await observer.ObserveAsync(node.Target, hints, _clock.Waited, settings, cancellationToken), step);
            }
            catch (Exception)
            {
                // Ignore the failed refresh: the node's status ages to unknown, and the observation after the step records the error.
            }
        }

        return await running;
    }

    private async Task<bool> EndsWithinAsync(Task task, TimeSpan limit)
    {
        await task.WaitAsync(limit, time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }

    /// <summary>Stores the desired state from the API on disk, so that it is available while the API is not.</summary>
    private async Task StoreDesiredStateAsync(CancellationToken cancellationToken)
    {
        var spec = api.Node?.Spec;
        var cluster = api.ControlPlane?.Status?.Etcd;
        parts.Memory.Update(state => state.Resumed(spec));
        if (spec is not null)
            await _grants.FollowAsync(spec, cancellationToken);
        parts.Memory.Update(state =>
            state with
            {
                Highest = new[] { state.Highest, spec?.TargetRevision, state.Desired, state.LastGood, state.Failed }.Max(),
                Pool = spec is null ? state.Pool : spec.Pool,
                IsLeaving = state.IsLeaving || spec?.Leave == true,
                Restart = spec is null ? state.Restart : RestartProgress.Follow(state.Restart, spec.Restart, spec.AllowedRestart),
                Epoch = Math.Max(state.Epoch, cluster?.Epoch ?? 0),
            }
        );
    }

    /// <summary>
    /// Whether the ControlPlane newly announces that a cluster restored from a backup replaces this cluster. The agent must then restart,
    /// because its API clients lack the restored cluster's address.
    /// </summary>
    private bool DetectSuccessor()
    {
        var before = parts.Memory.State.Successor;
        parts.Memory.Update(state => state.WithSuccessor(ReplacementClusterInfo.Of(api.ControlPlane)));
        if (parts.Memory.State.Successor is not { } successor || successor == before)
            return false;

        AgentLog.TakenOver(logger, successor.Epoch, successor.EtcdEndpoint);
        return true;
    }

    /// <summary>
    /// Detects a node that was removed while it was off: neither the API nor an etcd quorum lists it. A node that has never committed a
    /// revision is still being installed and does not count.
    /// </summary>
    private bool IsRemoved(NodeObservation node) =>
        api.IsForgotten && node is { LastGood: not null, Etcd.State: EtcdMemberListState.NotListed };

    /// <summary>Detects a control-plane node that was replaced and made a worker while it was off or cut off.</summary>
    private bool IsDemoted(NodeObservation node) =>
        parts.ControlPlane is not null && api.Node?.Spec.Role == NodeRoles.Worker && node.Etcd.State == EtcdMemberListState.NotListed;

    /// <summary>
    /// Detects a removed or replaced node that has missed a rotation. It gets no new keys, so etcd may never answer it again, and the
    /// member list in the API must stand in.
    /// </summary>
    private bool IsShutOut(NodeObservation node) =>
        parts.ControlPlane is not null
        && node.Etcd.State == EtcdMemberListState.Unknown
        && (api.IsForgotten || api.Node?.Spec.Role == NodeRoles.Worker)
        && PublishedKeys is not null
        && api.ControlPlane?.Status?.Etcd?.Members is { Count: > 0 } members
        && members.All(member => member.Name != statusReporter.NodeName);

    private EtcdObserverInputs Hints(RolloutSpec rollout)
    {
        var published = api.ControlPlane?.Status?.Etcd?.Members.SelectMany(member => member.ClientURLs) ?? [];
        var successor = parts.Memory.State.Successor is { } other ? [other.EtcdEndpoint] : Array.Empty<string>();
        return new EtcdObserverInputs(
            [.. parts.Memory.State.EtcdEndpoints.Concat(published).Concat(successor).Distinct(StringComparer.OrdinalIgnoreCase)],
            parts.Memory.State.Epoch,
            rollout.AllowOutage,
            api.ControlPlane?.Status?.Etcd?.Pending,
            api.ControlPlane?.Status?.Etcd
        );
    }

    private void Remember(NodeObservation node)
    {
        if (node.Etcd.State == EtcdMemberListState.Voter && parts.ControlPlane?.Etcd.Node?.Epoch is { } epoch)
            parts.Memory.Update(state => state.Arrived(epoch));

        if (
            parts.ControlPlane?.Etcd.Endpoints is { Count: > 0 } endpoints
            && !endpoints.SequenceEqual(parts.Memory.State.EtcdEndpoints, StringComparer.Ordinal)
        )
        {
            parts.Memory.Update(state => state with { EtcdEndpoints = endpoints });
        }
    }

    private async Task RenewCertificatesAsync(CancellationToken cancellationToken)
    {
        var asked =
            api.Node?.Spec.RenewCertificates is { } request && request.Id != parts.Memory.State.RenewedCertificates ? request : null;
        if (!_certificates.TryBeginCheck(parts.Preparation.Certificates, asked?.Id ?? PublishedKeys))
            return;

        try
        {
            _certificates.HasFailed = false;
            await new TrackedWorkAttempt("renewing certificates", StepTimeouts.Slow, time).RunAsync(RenewAsync, cancellationToken);
            statusReporter.CertificatesChecked();
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            // Record the failed certificate check and go on, because the current certificates usually stay valid until a retry succeeds.
            _certificates.HasFailed = true;
            AgentLog.CertificatesFailed(logger, e.Message);
        }

        async Task<bool> RenewAsync(CancellationToken token)
        {
            await parts.Preparation.RenewCertificatesAsync(asked, token);
            if (asked is not null)
                parts.Memory.Update(state => state with { RenewedCertificates = asked.Id });
            return true;
        }
    }

    /// <summary>
    /// A string that identifies the newest published generation of the cluster's keys; null if this node already has them.
    /// </summary>
    private string? PublishedKeys =>
        api.ControlPlane?.Status?.Keys?.Generation is { } published && published > (parts.Preparation.Keys?.Generation ?? 0)
            ? $"keys of generation {published}"
            : null;

    /// <summary>Reports a failed iteration of the main loop, and returns how long to wait before the next attempt.</summary>
    private TimeSpan Failed(Exception error)
    {
        try
        {
            statusReporter.Failed(_step, error);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // A failed status report must not end the agent, which would restart and fail in the same way.
            AgentLog.StepFailed(logger, "tell what failed", $"{error.Message}; {e.Message}");
        }

        _clock.Failed(_step, error);
        var pause = Backoff.Delay(_failures++, FirstRetry, LastRetry);
        if (error is ImagePullException or ImageContentException && parts.Memory.ImageProblem is { } problem)
        {
            // Record when the pull may be retried. The plan waits until RetryAt and tracks the time waited.
            parts.Memory.ImageProblem = problem with { RetryAt = time.GetUtcNow() + (problem.IsRateLimited ? RateLimited : LastRetry) };
            return PollIntervals.Busy;
        }

        if (_step is ApplyStep.PullImage pull)
            _clock.WaitFor(WaitTimerKeys.Image(pull.Image));

        return pause;
    }
}

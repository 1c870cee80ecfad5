using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Logging;

namespace Cpctl.Etcd.Membership;

/// <summary>Reports etcd membership changes in the log, as Events and in the status. A failed report never blocks a change.</summary>
internal sealed partial class MembershipReporter(IKubernetesClient client, EventRecorder events, TimeProvider time, ILogger logger)
{
    /// <summary>
    /// How long a membership change must be blocked before the reason is written to the status. Shorter waits do not interest users, and
    /// their reasons contain changing numbers, which would cause constant status updates.
    /// </summary>
    private static readonly TimeSpan PublishWaitAfter = TimeSpan.FromSeconds(3);

    private string? _lastWait;
    private MembershipStep? _failed;
    private (string WithoutDetails, string Reason, long Since)? _pending;

    internal async Task StatusAsync(
        ClusterView view,
        MembershipStep next,
        ControlPlane controlPlane,
        IReadOnlyList<ControlPlaneNode> nodes,
        CancellationToken cancellationToken
    )
    {
        var pending = Pending(next);

        // Skip the status update if etcd has no quorum: the write would fail, and the member list may be stale.
        if (!view.IsLinearizable)
        {
            TrackedWorkAttempt.Fail("status.etcd is outdated, because no member serves a linearizable read", "Run `cpctl etcd status`.");
            return;
        }

        var patch = EtcdClusterStatusBuilder.ToPatch(EtcdClusterStatusBuilder.Of(view, nodes, controlPlane.Status?.Etcd?.Epoch, pending));
        var text = patch.ToJsonString();
        var stored = controlPlane.Status?.Etcd is { } etcd ? EtcdClusterStatusBuilder.ToPatch(etcd).ToJsonString() : null;
        if (string.Equals(text, stored, StringComparison.Ordinal))
            return;

        try
        {
            await client.MergePatchStatusAsync(ResourceTypes.ControlPlanes, null, controlPlane.Metadata.Name!, patch, cancellationToken);
        }
        catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException)
        {
            TrackedWorkAttempt.Fail(e);
        }
    }

    /// <summary>
    /// Reports the last failed step as done if the view shows its result. etcd can apply a change and lose the answer, as when a member
    /// removes itself and stops.
    /// </summary>
    internal Task ConfirmAsync(ClusterView view, ControlPlane controlPlane, CancellationToken cancellationToken) =>
        view.IsLinearizable && _failed is { } step && step.IsDoneIn(view)
            ? DoneAsync(step, controlPlane, cancellationToken)
            : Task.CompletedTask;

    internal void Settled() => (_lastWait, _failed) = (null, null);

    /// <summary>Logs why a membership change has to wait. The same reason is logged once, not four times a second.</summary>
    internal void Waiting(string reason)
    {
        var essence = WithoutDetails(reason);
        if (!string.Equals(_lastWait, essence, StringComparison.Ordinal))
        {
            LogWaiting(logger, reason);
            _lastWait = essence;
        }
    }

    internal void Starting(MembershipStep step) => LogStarting(logger, MembershipStepFormatter.Of(step));

    internal void Refused(MembershipStep step, EtcdException error)
    {
        var text = $"{MembershipStepFormatter.Of(step)}: {error.Failure}: {error.Message}";
        TrackedWorkAttempt.Fail(text);
        _failed = step;
        if (!string.Equals(_lastWait, text, StringComparison.Ordinal))
        {
            LogRefused(logger, MembershipStepFormatter.Of(step), error.Failure, error.Message);
            _lastWait = text;
        }
    }

    internal Task DoneAsync(MembershipStep step, ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        Settled();
        var text = MembershipStepFormatter.Of(step);
        LogDone(logger, text);
        var severity = step is MembershipStep.RemoveStaleLearner ? EventSeverity.Warning : EventSeverity.Normal;
        return events.RecordAsync(controlPlane, severity, $"Etcd{step.GetType().Name}", text, cancellationToken);
    }

    private string? Pending(MembershipStep next)
    {
        if (next is not MembershipStep.Wait { Reason: var reason })
        {
            _pending = null;
            return null;
        }

        var essence = WithoutDetails(reason);
        if (_pending?.WithoutDetails != essence)
            _pending = (essence, reason, time.GetTimestamp());

        return time.GetElapsedTime(_pending.Value.Since) >= PublishWaitAfter ? _pending.Value.Reason : null;
    }

    /// <summary>Strips parenthesized details from a reason, because the error for a powered-off machine differs on each attempt.</summary>
    private static string WithoutDetails(string reason) => Brackets().Replace(reason, "");

    [GeneratedRegex(@" \([^)]*\)", RegexOptions.NonBacktracking)]
    private static partial Regex Brackets();

    [LoggerMessage(3000, LogLevel.Debug, "etcd membership: {Step}")]
    private static partial void LogStarting(ILogger logger, string step);

    [LoggerMessage(3001, LogLevel.Information, "etcd membership changed: {Step}")]
    private static partial void LogDone(ILogger logger, string step);

    [LoggerMessage(3002, LogLevel.Information, "etcd membership waits: {Reason}")]
    private static partial void LogWaiting(ILogger logger, string reason);

    [LoggerMessage(3003, LogLevel.Warning, "etcd membership step failed and will be retried: {Step}: {Failure}: {Reason}")]
    private static partial void LogRefused(ILogger logger, string step, EtcdFailureKind failure, string reason);
}

using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Api.Contract.Text;
using Cpctl.Cluster.Status;

namespace Cpctl.Recovery.Status;

/// <summary>Decides whether the continuous backup keeps up. Without spec.backup.continuous there is no condition.</summary>
/// <param name="clockOffset">How far a node's clock is ahead of the operator's; null while they agree.</param>
internal sealed class ContinuousBackupLagRule(Func<string, TimeSpan?> clockOffset) : IConditionRule
{
    /// <summary>How often the node that writes the continuous backup updates its status while only the timestamp changes.</summary>
    public static readonly TimeSpan ReportEvery = TimeSpan.FromSeconds(45);

    private const string Type = BackupConditionTypes.ChangesStored;

    /// <summary>How far the continuous backup may lag beyond its segment interval. It leaves time for another node to take over.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(90);

    /// <summary>How long a new continuous backup may wait for its first full backup, without which nothing can be restored.</summary>
    private static readonly TimeSpan FirstWithin = TimeSpan.FromMinutes(10);

    /// <summary>The time up to which every backup destination has all etcd writes; null if a destination has nothing yet.</summary>
    public DateTimeOffset? StoredAt(ControlPlane controlPlane, DateTimeOffset now) =>
        States(controlPlane, now).ToList() is var states && states.TrueForAll(one => one.StoredAt is not null)
            ? states.Min(one => one.StoredAt)
            : null;

    /// <summary>When the continuous backup counts as stale unless more is stored; null while no writer is assigned.</summary>
    public DateTimeOffset? StaleAt(ControlPlane controlPlane, DateTimeOffset now) =>
        States(controlPlane, now).Min(state => StaleAt(controlPlane, state));

    public ConditionResult? Decide(ControlPlane controlPlane, DateTimeOffset now) =>
        controlPlane.Spec.Backup?.Continuous is null ? null
        : PauseAnnotation.IsBackupPaused(controlPlane)
            ? ConditionResult.False(Type, BackupConditionReasons.BackupPaused, "no changes are stored; resume with `cpctl backup resume`")
        : Behind(controlPlane, now) is { } behind ? ConditionResult.False(Type, BackupConditionReasons.ChangesNotStored, behind)
        : StoredAt(controlPlane, now) is { } stored
            ? ConditionResult.True(
                Type,
                ConditionReasons.AsExpected,
                $"{controlPlane.Status?.Backup?.Writer?.Node} has stored every write up to {Rfc3339.Seconds(stored)}"
            )
        : new ConditionResult(
            Type,
            ConditionStatus.Unknown,
            BackupConditionReasons.NoBackupYet,
            string.Join("; ", States(controlPlane, now).Where(state => state.StoredAt is null).Select(Describe))
        );

    public IEnumerable<(string Reason, string Message)> Problems(ControlPlane controlPlane, DateTimeOffset now) =>
        Behind(controlPlane, now) is { } behind ? [(BackupConditionReasons.ChangesNotStored, behind)] : [];

    private IEnumerable<BackupSegmentsStatus> States(ControlPlane controlPlane, DateTimeOffset now) =>
        from destination in controlPlane.Spec.Backup is { Continuous: not null } spec ? spec.Destinations() : []
        let location = destination.Location()
        let reported = controlPlane.Status?.ContinuousBackup
        select reported?.Destinations.FirstOrDefault(state => state.Location == location) is { } found
            ? OnOwnClock(found, clockOffset(reported.Node) ?? TimeSpan.Zero, now)
            : new BackupSegmentsStatus { Location = location };

    /// <summary>
    /// Converts the time reported by the continuous backup's node into operator clock time. A time that is still in the future is not
    /// trusted: it was reported before a clock was set back, or by an earlier node.
    /// </summary>
    private static BackupSegmentsStatus OnOwnClock(BackupSegmentsStatus state, TimeSpan offset, DateTimeOffset now) =>
        state.StoredAt - offset > now + Tolerance
            ? state with
            {
                StoredAt = null,
                Message = state.Message ?? $"the reported time {Rfc3339.Seconds(state.StoredAt!.Value)} is in the future",
            }
            : state with
            {
                StoredAt = state.StoredAt - offset,
            };

    private static DateTimeOffset? StaleAt(ControlPlane controlPlane, BackupSegmentsStatus state)
    {
        if (
            controlPlane.Status?.Backup?.Writer is not { Since: var since }
            || !GoDuration.TryParse(controlPlane.Spec.Backup?.Continuous?.Interval, out var interval)
        )
        {
            return null;
        }

        return state is { StoredAt: null, Message: null }
            ? since + FirstWithin
            : (state.StoredAt > since ? state.StoredAt : since) + interval + Tolerance;
    }

    private string? Behind(ControlPlane controlPlane, DateTimeOffset now) =>
        States(controlPlane, now).Where(state => StaleAt(controlPlane, state) <= now).ToList() is [_, ..] late
            ? string.Join("; ", late.Select(Describe))
            : null;

    private static string Describe(BackupSegmentsStatus state) =>
        (
            state.StoredAt is { } stored
                ? $"{state.Location} has no write since {Rfc3339.Seconds(stored)}"
                : $"{state.Location} has no changes yet"
        ) + ((state.Message ?? state.NeedsBundle) is { } why ? $": {why}" : "");
}

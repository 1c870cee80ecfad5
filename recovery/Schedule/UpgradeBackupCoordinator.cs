using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.RevisionStorage;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Recovery.Schedule;

/// <summary>
/// Coordinates rollouts with pre-upgrade backups. The rollout asks whether it must wait for a backup, and only then does the backup
/// controller create it. So a paused upgrade gets its backup when it really starts, not when the spec is edited.
/// </summary>
/// <param name="revisions">Lists the stored static pod revisions, oldest first.</param>
public sealed class UpgradeBackupCoordinator(
    Func<IEnumerable<Revision>> revisions,
    Func<IReadOnlyList<ControlPlaneNode>> nodes,
    Func<IReadOnlyList<EtcdBackup>> backups,
    RolloutDecisionStore progress,
    TimeProvider time
)
{
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(15);

    private readonly Lock _gate = new();

    /// <summary>The backup that a rollout last waited for, and the timestamp at which it began to wait.</summary>
    private (string? Prefix, long Since) _awaited;

    private string? _reported;

    internal RolloutDecisionStore Progress => progress;

    /// <summary>The name prefix of the EtcdBackup that the rollout is waiting for; null for none.</summary>
    internal string? Awaited => (progress.Step as RolloutStep.Wait)?.Backup;

    public static UpgradeBackupCoordinator Of(
        RevisionStore revisions,
        Informer<ControlPlaneNode> nodes,
        Informer<EtcdBackup> backups,
        RolloutDecisionStore progress,
        TimeProvider time
    ) => new(() => revisions.Numbers().Select(revisions.Find).OfType<Revision>(), nodes.List, backups.List, progress, time);

    /// <summary>Returns the step that makes the rollout wait for a pre-upgrade backup; null if the next node may start.</summary>
    public RolloutStep? Delay(ControlPlane controlPlane)
    {
        if (Plan(controlPlane)?.Before is not { } prefix)
            return null;
        lock (_gate)
        {
            StartClock();
            return IsOver(prefix, new BackupHistory(backups(), time.GetUtcNow()))
                ? null
                : new RolloutStep.Wait($"the rollout waits for the backup {prefix}, for at most {LongestWait.TotalMinutes:0} minutes")
                {
                    Backup = prefix,
                };
        }
    }

    /// <returns>Null if backups are off or paused. A restore pauses them, because the old cluster may still use the destination.</returns>
    internal UpgradeBackupPlanner? Plan(ControlPlane controlPlane) =>
        controlPlane.Spec.Backup is null || PauseAnnotation.IsBackupPaused(controlPlane)
            ? null
            : new(
                [.. revisions().Select(one => (one.Number, ReleaseOf(one)))],
                RolloutNodeList.Read(nodes(), controlPlane, time.GetUtcNow())
            )
            {
                RotatedAt = controlPlane.Status?.Rotated?.Values.Max(end => (DateTimeOffset?)end),
            };

    /// <summary>Returns, only once, the warning that an upgrade went ahead without its backup; null if none did.</summary>
    internal string? TakeWarning(BackupHistory history)
    {
        lock (_gate)
        {
            StartClock();
            if (_awaited.Prefix is not { } prefix || prefix == _reported || !IsOver(prefix, history))
                return null;
            _reported = prefix;
            return history.AttemptsOf(prefix) switch
            {
                var attempts when attempts.Any(one => one.Status?.Verified == true) => null,
                [{ Status: { Phase: BackupPhases.Failed, Message: var why } }, ..] => $"the upgrade continues without {prefix}: {why}",
                _ => $"the upgrade continues without {prefix}, which was not made within {LongestWait.TotalMinutes:0} minutes",
            };
        }
    }

    /// <summary>Lists a revision's versions, emulated and binary, so that both a trial's start and its commit wait for a backup.</summary>
    private static string ReleaseOf(Revision revision)
    {
        var settings = NodeSettings.Of(revision);
        return $"{settings.Version} {settings.BinaryVersion} {settings.EtcdVersion} {Images.OfAgent(revision)}";
    }

    private void StartClock()
    {
        if (Awaited is { } prefix && prefix != _awaited.Prefix)
            _awaited = (prefix, time.GetTimestamp());
    }

    private bool IsOver(string prefix, BackupHistory history) =>
        UpgradeBackupPlanner.HasEnded(history.AttemptsOf(prefix))
        || (_awaited.Prefix == prefix && time.GetElapsedTime(_awaited.Since) >= LongestWait);
}

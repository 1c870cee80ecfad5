using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Api.Contract.Text;
using Cpctl.Cluster.Status;

namespace Cpctl.Recovery.Status;

/// <summary>
/// Decides whether the newest verified backup is recent enough for the schedule. Without a schedule there is no condition.
/// </summary>
internal sealed class BackupFreshnessRule : IConditionRule
{
    private const string Type = BackupConditionTypes.BackupCurrent;

    public ConditionResult? Decide(ControlPlane controlPlane, DateTimeOffset now) =>
        (controlPlane.Spec.Backup?.Schedule, controlPlane.Status?.Backup) switch
        {
            (null, _) => null,
            _ when EtcdPrefix.Of(controlPlane.Spec) is var prefix && prefix != EtcdPrefix.Default => ConditionResult.False(
                Type,
                BackupConditionReasons.BackupNotRestorable,
                $"`cpctl restore` can't restore bundles of this cluster, because its objects are below {prefix} in etcd; "
                    + "make snapshots with `etcdctl snapshot save` as well"
            ),
            (_, { StaleAt: { } staleAt } backup) when staleAt <= now => ConditionResult.False(
                Type,
                BackupConditionReasons.BackupStale,
                $"{Newest(backup)}{Reason(backup)}{Paused(controlPlane)}"
            ),
            (_, var backup) when PauseAnnotation.IsBackupPaused(controlPlane) => ConditionResult.False(
                Type,
                BackupConditionReasons.BackupPaused,
                $"{Newest(backup)}{Paused(controlPlane)}"
            ),
            (_, { LastVerifiedAt: not null } backup) => ConditionResult.True(Type, ConditionReasons.AsExpected, Newest(backup)),
            (_, var backup) => new ConditionResult(
                Type,
                ConditionStatus.Unknown,
                BackupConditionReasons.NoBackupYet,
                $"no backup has been made yet{Reason(backup)}"
            ),
        };

    public IEnumerable<(string Reason, string Message)> Problems(ControlPlane controlPlane, DateTimeOffset now)
    {
        if (controlPlane.Status?.Backup is not { } backup || controlPlane.Spec.Backup is null)
            yield break;
        if (backup.Copies?.Where(copy => copy.Message is not null).ToList() is [_, ..] copies)
        {
            var each = copies.Select(copy => $"the last backup is not at {copy.Location}: {copy.Message}");
            yield return (BackupConditionReasons.BackupCopyFailed, string.Join("; ", each));
        }

        if (backup.Failures > 0)
        {
            var failed = backup.Failures == 1 ? "backup" : $"{backup.Failures} backups";
            yield return (BackupConditionReasons.BackupFailed, $"the last {failed} failed, {backup.Message}");
        }
        else if (backup.StaleAt is { } staleAt && staleAt <= now)
        {
            yield return (BackupConditionReasons.BackupStale, $"{Newest(backup)}{Paused(controlPlane)}");
        }
    }

    public IEnumerable<(string Reason, string Message)> Notices(ControlPlane controlPlane, DateTimeOffset now)
    {
        if (controlPlane is not { Spec.Backup: not null, Status.Backup: { Holders: { Count: < 2 } holders, LastVerified: { } newest } })
            yield break;
        var fact = holders is [var only]
            ? $"the newest backup is only on {only}, and would be lost with that machine"
            : $"no control-plane node reports a copy of the newest backup, which {newest.Node} made";
        var remedy =
            controlPlane.Status.Etcd?.Members.Count is not > 1 ? "join control-plane nodes or add a bucket; `cpctl apply` fetches a copy"
            : !controlPlane.Spec.Metrics.Enabled ? "set spec.metrics.enabled, which opens the port for copies, or add a bucket"
            : "the other control-plane nodes copy it over port 10292";
        yield return (NoticeReasons.BackupOnOneMachine, $"{fact} ({remedy})");
    }

    private static string Newest(BackupStatus? backup) =>
        backup?.LastVerifiedAt is { } moment
            ? $"the newest verified backup is from {Rfc3339.Seconds(moment)}"
            : "there is no verified backup";

    private static string Paused(ControlPlane controlPlane) =>
        PauseAnnotation.IsBackupPaused(controlPlane) ? "; the schedule is paused; resume it with `cpctl backup resume`" : "";

    private static string Reason(BackupStatus? backup) => backup?.Message is { } message ? $"; the last attempt failed {message}" : "";
}

using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Api.Contract.Text;
using Cpctl.Cluster.Status;

namespace Cpctl.Recovery.Status;

/// <summary>Reports failed and overdue test restores (drills) of backups.</summary>
internal sealed class DrillConditionRule : IConditionRule
{
    /// <summary>Returns null: test restores have no separate condition, and only contribute to Degraded.</summary>
    public ConditionResult? Decide(ControlPlane controlPlane, DateTimeOffset now) => null;

    public IEnumerable<(string Reason, string Message)> Problems(ControlPlane controlPlane, DateTimeOffset now)
    {
        if (controlPlane.Spec.Backup is not { } spec || controlPlane.Status?.Backup?.Drill is not { } drill)
            yield break;
        if (drill.Failures > 0)
        {
            var failed = drill.Failures == 1 ? "drill" : $"{drill.Failures} drills";
            yield return (BackupConditionReasons.DrillFailed, $"the last {failed} of a backup failed, {drill.Message}");
        }
        else if (spec.Drill is not null && drill.OverdueAt is { } overdueAt && overdueAt <= now)
        {
            yield return (BackupConditionReasons.DrillOverdue, Last(drill));
        }
    }

    private static string Last(RestoreDrillStatus drill) =>
        drill.LastPassedAt is { } moment
            ? $"the last drill of a backup that passed ended {Rfc3339.Seconds(moment)}"
            : "no drill of a backup has passed yet";
}

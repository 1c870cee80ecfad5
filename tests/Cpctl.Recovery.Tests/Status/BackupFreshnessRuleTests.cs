using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Recovery.Status;

namespace Cpctl.Recovery.Tests.Status;

[Trait("Category", "Unit")]
public sealed class BackupFreshnessRuleTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddDays(20000);
    private static readonly BackupFreshnessRule Rule = new();

    [Theory]
    [InlineData(false, null, null, "Unknown", BackupConditionReasons.NoBackupYet)]
    [InlineData(false, -1, 1, "True", ConditionReasons.AsExpected)]
    [InlineData(false, -3, -1, "False", BackupConditionReasons.BackupStale)]
    [InlineData(true, null, null, "False", BackupConditionReasons.BackupPaused)] // as after a restore
    [InlineData(true, -1, 1, "False", BackupConditionReasons.BackupPaused)]
    [InlineData(true, -3, -1, "False", BackupConditionReasons.BackupStale)]
    public void Decide_Schedule_SaysHowBackupsStand(bool paused, int? verifiedHour, int? staleHour, string status, string reason)
    {
        var verdict = Rule.Decide(Cluster(paused, verifiedHour, staleHour), Now)!;

        Assert.Equal((status, reason), (verdict.Status, verdict.Reason));
        Assert.Equal(paused, verdict.Message.Contains("cpctl backup resume", StringComparison.Ordinal));
    }

    /// <summary>A cluster that came from another distribution's snapshot: its bundles are made and verified, and of no use.</summary>
    [Fact]
    public void Decide_ObjectsAreBelowAnotherPrefix_IsNotTrueHoweverNewTheBackup()
    {
        var cluster = Cluster(paused: false, -1, 1);
        cluster.Spec.ApiServer.ExtraArgs = new Dictionary<string, string> { ["etcd-prefix"] = "kubernetes.io" };

        var verdict = Rule.Decide(cluster, Now)!;

        Assert.Equal(("False", BackupConditionReasons.BackupNotRestorable), (verdict.Status, verdict.Reason));
    }

    [Fact]
    public void Problems_PausedAndForgotten_SaysSo()
    {
        var (reason, message) = Assert.Single(Rule.Problems(Cluster(paused: true, -30, -10), Now));

        Assert.Equal(BackupConditionReasons.BackupStale, reason);
        Assert.Contains("the schedule is paused", message, StringComparison.Ordinal);
    }

    private static ControlPlane Cluster(bool paused, int? verifiedHour, int? staleHour) =>
        new()
        {
            Spec = new ControlPlaneSpec
            {
                Backup = new BackupSpec { Schedule = "0 * * * *", Paused = paused },
            },
            Status = new ControlPlaneStatus
            {
                Backup = new BackupStatus
                {
                    LastVerifiedAt = verifiedHour is { } hour ? Now.AddHours(hour) : null,
                    StaleAt = staleHour is { } stale ? Now.AddHours(stale) : null,
                },
            },
        };
}

using Cpctl.Api.Contract.Resources;
using Cpctl.Recovery.Schedule;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Recovery.Tests.Schedule;

[Trait("Category", "Unit")]
public sealed class UpgradeBackupPlannerTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    /// <param name="releases">A letter for the release of each revision, from 1.</param>
    /// <param name="nodes">For each node its last good revision, or 0, and its target.</param>
    [Theory]
    [InlineData("a", "01", null, null)] // the first install
    [InlineData("a", "11 11", null, null)]
    [InlineData("aa", "11 11", null, null)] // a setting
    [InlineData("ab", "11 11", "before-upgrade-2", null)]
    [InlineData("ab", "11 02", "before-upgrade-2", null)] // a joining node is not the canary
    [InlineData("abb", "11 11", "before-upgrade-3", null)]
    [InlineData("ab", "12 11", null, null)] // begun, also by an operator of an earlier release
    [InlineData("abb", "22 11", null, null)] // the new operator renders the spec differently
    [InlineData("aba", "12", null, null)] // the way back from a failed upgrade does not wait
    [InlineData("abc", "12 11", "before-upgrade-3", null)]
    [InlineData("ab", "22 12", null, null)]
    [InlineData("ab", "22 22", null, "after-upgrade-2")]
    [InlineData("aabb", "44 44 04", null, "after-upgrade-3")]
    public void Backups_ByRevisionsAndNodes(string releases, string nodes, string? before, string? after)
    {
        var plan = Plan(releases, nodes);

        Assert.Equal((before, after), (plan.Before, plan.NextAfter(new([], Now), Now)));
    }

    /// <param name="backups">Newest first, a minute apart: a follows the upgrade, s is scheduled; capitals are verified.</param>
    [Theory]
    [InlineData("S", 0, true)]
    [InlineData("A", 99, false)]
    [InlineData("a", 0, false)]
    [InlineData("a", 1, true)]
    [InlineData("aa", 1, false)]
    [InlineData("aa", 2, true)]
    [InlineData("Sa", 99, false)]
    [InlineData("aS", 1, true)]
    public void After_IsRetriedUntilALaterBackupIsVerified(string backups, int minutes, bool isDue)
    {
        var history = backups.Select(
            (kind, age) =>
                SampleCluster.Attempt(
                    $"{(kind is 'a' or 'A' ? "after-upgrade-2" : "scheduled")}-{age}",
                    char.IsUpper(kind) ? BackupPhases.Succeeded : BackupPhases.Failed,
                    Now.AddMinutes(-age)
                )
        );

        var timing = Plan("ab", "22").TimingAfter("after-upgrade-2", new(history, Now), Now.AddMinutes(minutes));

        Assert.Equal(isDue, timing.Due is not null);
    }

    private static UpgradeBackupPlanner Plan(string releases, string nodes) =>
        new(
            [.. releases.Select((release, index) => (index + 1L, release.ToString()))],
            [
                .. from node in nodes.Split(' ')
                let good = node[0] == '0' ? null : (long?)(node[0] - '0')
                select new RolloutNode
                {
                    Name = node,
                    LastGood = good,
                    Current = good,
                    Target = node[1] - '0',
                },
            ]
        );
}

using Cpctl.Api.Contract.Resources;
using Cpctl.Recovery.Schedule;

namespace Cpctl.Recovery.Tests.Schedule;

[Trait("Category", "Unit")]
public sealed class BackupNodeChooserTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddDays(20000);

    /// <param name="made">The nodes that made a backup, oldest first.</param>
    /// <param name="phase">How each of these backups ended.</param>
    [Theory]
    [InlineData("", BackupPhases.Succeeded, "cp2")] // the followers take turns
    [InlineData("cp2", BackupPhases.Succeeded, "cp3")]
    [InlineData("cp2 cp3", BackupPhases.Succeeded, "cp2")]
    [InlineData("cp2", BackupPhases.Failed, "cp3")] // the other follower is asked, and then the leader
    [InlineData("cp2 cp3", BackupPhases.Failed, "cp1")]
    [InlineData("cp2 cp3 cp1", BackupPhases.Failed, "cp2")] // all have failed: it begins anew
    public void Choose_AfterEarlierBackups_IsTheNextInTurn(string made, string phase, string expected)
    {
        var backups = made.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select((node, index) => SampleCluster.Attempt($"b{index}", phase, Now.AddMinutes(index - 59), node));

        Assert.Equal(expected, Choose([.. backups]));
    }

    [Fact]
    public void Choose_SilentAgentOrUnhealthyMember_IsNotAsked()
    {
        Assert.Equal("cp3", Choose([], silent: "cp2"));
        Assert.Equal("cp3", Choose([], unhealthy: "cp2"));
    }

    [Fact]
    public void Choose_NobodyLeft_IsNone() =>
        Assert.Null(
            BackupNodeChooser.Choose([Node("cp1", silent: true)], SampleCluster.EtcdOfThree(null), new BackupHistory([], Now), Now)
        );

    private static string? Choose(EtcdBackup[] backups, string? silent = null, string? unhealthy = null) =>
        BackupNodeChooser.Choose(
            [.. new[] { "cp1", "cp2", "cp3" }.Select(name => Node(name, name == silent))],
            SampleCluster.EtcdOfThree(unhealthy),
            new BackupHistory(backups, Now),
            Now
        );

    private static ControlPlaneNode Node(string name, bool silent) =>
        new()
        {
            Metadata = new ObjectMeta { Name = name },
            Spec = new ControlPlaneNodeSpec { Role = NodeRoles.ControlPlane },
            Status = new ControlPlaneNodeStatus { LastHeartbeat = silent ? Now.AddMinutes(-5) : Now.AddSeconds(-5) },
        };
}

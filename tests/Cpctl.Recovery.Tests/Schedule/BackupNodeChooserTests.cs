using Cpctl.Api.Contract.Resources;
using Cpctl.Recovery.Schedule;

namespace Cpctl.Recovery.Tests.Schedule;

[Trait("Category", "Unit")]
public sealed class BackupNodeChooserTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddDays(20000);

    [Fact]
    public void Choose_Whole_IsAFollowerAndTakesTurns()
    {
        Assert.Equal("cp2", Choose([]));
        Assert.Equal("cp3", Choose([Made("a", "cp2", 1)]));
        Assert.Equal("cp2", Choose([Made("a", "cp2", 1), Made("b", "cp3", 2)]));
    }

    [Fact]
    public void Choose_OneHasFailed_TheOtherIsAskedAndThenTheLeader()
    {
        Assert.Equal("cp3", Choose([Failed("a", "cp2", 1)]));
        Assert.Equal("cp1", Choose([Failed("a", "cp2", 1), Failed("b", "cp3", 2)]));
    }

    [Fact]
    public void Choose_AllHaveFailed_BeginsAnew() =>
        Assert.Equal("cp2", Choose([Failed("a", "cp2", 1), Failed("b", "cp3", 2), Failed("c", "cp1", 3)]));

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

    private static EtcdBackup Failed(string name, string node, int minute) => Made(name, node, minute, BackupPhases.Failed);

    private static EtcdBackup Made(string name, string node, int minute, string phase = BackupPhases.Succeeded) =>
        new()
        {
            Metadata = new ObjectMeta { Name = name },
            Status = new EtcdBackupStatus
            {
                Phase = phase,
                Node = node,
                Verified = phase == BackupPhases.Succeeded,
                StartedAt = Now.AddHours(-1).AddMinutes(minute),
            },
        };
}

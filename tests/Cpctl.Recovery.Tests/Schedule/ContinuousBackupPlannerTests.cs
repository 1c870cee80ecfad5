using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Recovery.Schedule;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Recovery.Tests.Schedule;

[Trait("Category", "Unit")]
public sealed class ContinuousBackupPlannerTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddDays(20000);
    private static readonly string[] Names = ["cp1", "cp2", "cp3"];

    [Theory]
    [InlineData(null, "", "", "cp2")]
    [InlineData("cp1", "", "", "cp1")]
    [InlineData("cp3", "", "cp3", "cp3")]
    [InlineData("cp2", "cp2", "", "cp3")]
    [InlineData("cp2", "cp1 cp2 cp3", "", "cp2")]
    [InlineData("gone", "", "cp2", "cp3")]
    public void Writer_StaysWhileItsAgentReports(string? present, string silent, string unhealthy, string expected)
    {
        var cluster = Cluster(present, unhealthy);

        var writer = ContinuousBackupPlanner.Writer(cluster, Nodes(silent), new BackupHistory([], Now), Now)!;

        Assert.Equal((expected, present is null ? Now : Now.AddHours(-1)), (writer.Node, writer.Since));
    }

    [Fact]
    public void Writer_WithAFullDisk_IsReplaced()
    {
        var cluster = Cluster("cp2", "");
        cluster.Status!.ContinuousBackup = new() { Node = "cp2", DiskFull = true };

        Assert.Equal("cp3", ContinuousBackupPlanner.Writer(cluster, Nodes(""), new BackupHistory([], Now), Now)!.Node);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("cp2")]
    public void Writer_RunsAnEarlierRelease_IsNotChosenAndIsReplaced(string? present)
    {
        var nodes = Nodes("");
        nodes[1].Status!.AgentVersion = "an earlier one, which leaves the reported capabilities in the status";

        Assert.Equal("cp3", ContinuousBackupPlanner.Writer(Cluster(present, ""), nodes, new BackupHistory([], Now), Now)!.Node);
    }

    [Theory]
    [InlineData(null, "cp3")]
    [InlineData("the store is away", "cp2")]
    public void Writer_ShutsDown_IsReplacedUnlessItSpools(string? failure, string expected)
    {
        var (cluster, nodes) = (Cluster("cp2", ""), Nodes(""));
        cluster.Status!.ContinuousBackup = new() { Node = "cp2", Destinations = [new() { Message = failure }] };
        nodes[1].Status!.Phase = AgentPhases.ShuttingDown;

        Assert.Equal(expected, ContinuousBackupPlanner.Writer(cluster, nodes, new BackupHistory([], Now), Now)!.Node);
    }

    [Fact]
    public void Writer_Paused_IsNone()
    {
        var cluster = Cluster("cp1", "");
        cluster.Spec.Backup!.Paused = true;

        Assert.Null(ContinuousBackupPlanner.Writer(cluster, Nodes(""), new BackupHistory([], Now), Now));
    }

    [Theory]
    [InlineData("cp1", "", 0)]
    [InlineData("cp2", "", null)]
    [InlineData("cp1", "Running", null)]
    [InlineData("cp1", "Succeeded", 50)]
    [InlineData("cp1", "Failed", 50)]
    [InlineData("cp1", "Failed Failed Failed Succeeded", 230)]
    public void Bundle_Requested_IsDueOnceAndBacksOff(string reporter, string phasesNewestFirst, int? dueInSeconds)
    {
        var cluster = Cluster("cp1", "");
        cluster.Status!.ContinuousBackup = new() { Node = reporter, Destinations = [new() { NeedsBundle = "why" }] };
        var backups = phasesNewestFirst
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select((phase, index) => SampleCluster.Attempt($"{index}", phase, Now.AddSeconds(-10 * (index + 1)), "cp1"));

        Assert.Equal(
            dueInSeconds,
            (ContinuousBackupPlanner.BundleDueAt(cluster, new BackupHistory(backups, Now), Now) - Now)?.TotalSeconds
        );
    }

    private static List<ControlPlaneNode> Nodes(string silent) =>
        [
            .. Names.Select(name => new ControlPlaneNode
            {
                Metadata = new() { Name = name },
                Spec = new() { Role = NodeRoles.ControlPlane },
                Status = new()
                {
                    LastHeartbeat = Now.AddSeconds(silent.Contains(name, StringComparison.Ordinal) ? -300 : -5),
                    Capabilities = new() { Names = AgentCapabilities.All },
                },
            }),
        ];

    private static ControlPlane Cluster(string? writer, string unhealthy) =>
        new()
        {
            Spec = new() { Backup = new() { Continuous = new() } },
            Status = new()
            {
                Etcd = SampleCluster.EtcdOfThree(unhealthy),
                Backup = new() { Writer = writer is null ? null : new() { Node = writer, Since = Now.AddHours(-1) } },
            },
        };
}

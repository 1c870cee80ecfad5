using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Status;
using Cpctl.Cli.Terminal;
using Cpctl.Cluster.Status;
using Cpctl.TestSupport;
using static Cpctl.TestSupport.ReportedCluster;

namespace Cpctl.Cli.Tests.Status;

[Trait("Category", "Unit")]
public sealed class StatusReportWriterTests
{
    [Fact]
    public void Write_OfACluster_NamesSourceNodesAndMembers()
    {
        using var output = new StringWriter();
        using var terminal = new TerminalWriter(output);
        StatusReportWriter.Write(terminal, StatusReportBuilder.OfCluster(ReportedControlPlane(), [ReportedCluster.Node("cp1")], Now));
        Assert.StartsWith(
            "source: the API server\ncluster: kubernetes at lb:6443, Kubernetes v1.20.2, revision 3\nhealth: healthy\n",
            output.ToString(),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "cp1    control-plane   10.0.0.1   yes     3          3        leader   1/1",
            output.ToString(),
            StringComparison.Ordinal
        );
        Assert.Contains("ETCD MEMBER", output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Write_NoticeAndLatency_AreShownOnAHealthyCluster()
    {
        using var output = new StringWriter();
        var cluster = ReportedControlPlane();
        cluster.Status!.Notices = [new() { Reason = "NoBackups", Message = "no backups are scheduled" }];
        cluster.Status.Etcd!.Latency = new()
        {
            Members =
            [
                new()
                {
                    Id = "a",
                    DiskMilliseconds = 200,
                    NetworkMilliseconds = 3,
                    IsSlow = true,
                },
            ],
        };
        using var terminal = new TerminalWriter(output);
        StatusReportWriter.Write(terminal, StatusReportBuilder.OfCluster(cluster, [ReportedCluster.Node("cp1")], Now));
        Assert.Contains("health: healthy\nnotice: no backups are scheduled\n", output.ToString(), StringComparison.Ordinal);
        Assert.Contains("203 ms (slow)", output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Write_GrantIsHeld_NamesTheHolderAndWhoWaits()
    {
        using var output = new StringWriter();
        var cluster = ReportedControlPlane();
        cluster.Status!.Gate = new()
        {
            Holder = new() { Node = "cp2", Reason = "a reboot" },
            Waiting =
            [
                new()
                {
                    Node = "cp1",
                    Reason = "revision 5",
                    WaitsFor = "cp2 is first",
                },
            ],
        };
        using var terminal = new TerminalWriter(output);
        StatusReportWriter.Write(terminal, StatusReportBuilder.OfCluster(cluster, [ReportedCluster.Node("cp1")], Now));
        Assert.Contains(
            "gate: cp2 holds the grant for a reboot\n  - cp1 waits with revision 5: cp2 is first\n",
            output.ToString(),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Write_EditWithoutRevision_SaysThatTheRestIsAboutTheOneBefore()
    {
        using var output = new StringWriter();
        var cluster = ReportedControlPlane();
        cluster.Metadata.Generation = 2;
        using var terminal = new TerminalWriter(output);
        StatusReportWriter.Write(terminal, StatusReportBuilder.OfCluster(cluster, [ReportedCluster.Node("cp1")], Now));
        Assert.Contains("revision 3; generation 2 of the spec has no revision yet\n", output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Write_DuringATrial_NamesTheReleaseThatServes()
    {
        using var output = new StringWriter();
        var cluster = ReportedControlPlane();
        cluster.Status!.Upgrade = new()
        {
            Trial = new()
            {
                Version = "v1.21.3",
                From = "v1.20.2",
                EmulatedVersion = "1.20",
                Phase = TrialPhases.Running,
            },
        };
        using var terminal = new TerminalWriter(output);
        StatusReportWriter.Write(terminal, StatusReportBuilder.OfCluster(cluster, [ReportedCluster.Node("cp1")], Now));
        Assert.Contains("Kubernetes v1.21.3 emulating 1.20, revision 3", output.ToString(), StringComparison.Ordinal);
    }
}

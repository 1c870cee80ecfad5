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
        var text = Write(ReportedControlPlane());
        Assert.StartsWith(
            "source: the API server\ncluster: kubernetes at lb:6443, Kubernetes v1.20.2, revision 3\nhealth: healthy\n",
            text,
            StringComparison.Ordinal
        );
        Assert.Contains("cp1    control-plane   10.0.0.1   yes     3          3        leader   1/1", text, StringComparison.Ordinal);
        Assert.Contains("ETCD MEMBER", text, StringComparison.Ordinal);
    }

    [Fact]
    public void Write_NoticeAndLatency_AreShownOnAHealthyCluster()
    {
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
        var text = Write(cluster);
        Assert.Contains("health: healthy\nnotice: no backups are scheduled\n", text, StringComparison.Ordinal);
        Assert.Contains("203 ms (slow)", text, StringComparison.Ordinal);
    }

    [Fact]
    public void Write_GrantIsHeld_NamesTheHolderAndWhoWaits()
    {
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
        var text = Write(cluster);
        Assert.Contains(
            "gate: cp2 holds the grant for a reboot\n  - cp1 waits with revision 5: cp2 is first\n",
            text,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Write_EditWithoutRevision_SaysThatTheRestIsAboutTheOneBefore()
    {
        var cluster = ReportedControlPlane();
        cluster.Metadata.Generation = 2;
        var text = Write(cluster);
        Assert.Contains("revision 3; generation 2 of the spec has no revision yet\n", text, StringComparison.Ordinal);
    }

    [Fact]
    public void Write_DuringATrial_NamesTheReleaseThatServes()
    {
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
        var text = Write(cluster);
        Assert.Contains("Kubernetes v1.21.3 emulating 1.20, revision 3", text, StringComparison.Ordinal);
    }

    private static string Write(ControlPlane cluster)
    {
        using var output = new StringWriter();
        using var terminal = new TerminalWriter(output);
        StatusReportWriter.Write(terminal, StatusReportBuilder.OfCluster(cluster, [ReportedCluster.Node("cp1")], Now));
        return output.ToString();
    }
}

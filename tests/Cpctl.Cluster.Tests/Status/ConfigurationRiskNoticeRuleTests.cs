using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Status;
using Cpctl.TestSupport;
using static Cpctl.Cluster.Tests.TestObjects;

namespace Cpctl.Cluster.Tests.Status;

[Trait("Category", "Unit")]
public sealed class ConfigurationRiskNoticeRuleTests
{
    /// <param name="zones">One letter for each voter's zone; a dash for a Node without the label.</param>
    [Theory]
    [InlineData("-", "NoFaultTolerance")]
    [InlineData("ab", "NoFaultTolerance")]
    [InlineData("---", "")]
    [InlineData("abc", "")]
    [InlineData("aaa", "QuorumInOneZone")]
    [InlineData("aab", "QuorumInOneZone")]
    [InlineData("abcd", "EvenVoters")]
    [InlineData("aabbc", "")]
    public void Notices_VotersAndZones_NameTheRisk(string zones, string expected) => Assert.Equal(expected, Reasons(zones, _ => { }));

    [Fact]
    public void Notices_Settings_NameTheRisk()
    {
        Assert.Equal("NoBackups", Reasons("abc", cluster => cluster.Spec.Backup = null));
        Assert.Equal("NoBackups", Reasons("abc", cluster => cluster.Spec.Backup!.Paused = true));
        Assert.Equal("EndpointIsOneNode", Reasons("abc", cluster => cluster.Status!.Endpoint = "10.0.0.1:6443"));
        Assert.Equal("EtcdFillingUp", Reasons("abc", cluster => cluster.Status!.Etcd!.Growth = new() { FullAt = ReportedCluster.Now }));
        Assert.Equal(
            "EtcdSlow",
            Reasons("abc", cluster => cluster.Status!.Etcd!.Latency = new() { Members = [new() { Id = "1", IsSlow = true }] })
        );
        Assert.Equal(
            "",
            Reasons("abc", cluster => cluster.Status!.Etcd!.Latency = new() { Members = [new() { Id = "9", IsSlow = true }] })
        );
    }

    [Theory]
    [InlineData("fd00:1::/64", "n0 and n2 both have the pod subnet fd00:1::/64")]
    [InlineData("fd00:3::/64", null)]
    public void Notices_PodSubnets_NameTheNodesThatShareOne(string third, string? expected)
    {
        string[]?[] subnets =
        [
            ["10.1.0.0/24", "fd00:1::/64"],
            ["10.2.0.0/24"],
            ["10.3.0.0/24", third],
            null,
            null,
        ];
        var nodes = subnets.Select(
            (own, index) =>
                new KubeNode
                {
                    Metadata = { Name = $"n{index}" },
                    Spec = new() { PodCIDRs = own },
                }
        );
        var notices = new ConfigurationRiskNoticeRule(() => [.. nodes]).Notices(new(), ReportedCluster.Now);

        Assert.Equal(expected, notices.SingleOrDefault(one => one.Reason == "SharedPodSubnet").Message?.Split(": ")[0]);
    }

    [Fact]
    public void Status_Notices_LeaveHealthAlone()
    {
        var cluster = ReportedCluster.ReportedControlPlane();
        var inputs = StatusInputsOf(cluster, [], ReportedCluster.Now);
        var status = ControlPlaneStatusBuilder.Build(inputs with { Rules = [new ConfigurationRiskNoticeRule(() => [])] });
        Assert.Equal(ControlPlaneStatusBuilder.Build(inputs).Conditions, status.Conditions);

        cluster.Status!.Notices = status.Notices;
        var report = StatusReportBuilder.OfCluster(cluster, [ReportedCluster.Node("cp1")], ReportedCluster.Now);
        Assert.Equal((ClusterHealthState.Healthy, 2), (report.Health, report.Notices.Count));
    }

    private static string Reasons(string zones, Action<ControlPlane> change)
    {
        var members = zones.Select((_, index) => Voter($"cp{index}", $"{index}") with { ClientURLs = [$"https://10.0.0.{index}:2379"] });
        var nodes = zones.Select(
            (zone, index) =>
                new KubeNode
                {
                    Metadata =
                    {
                        Name = $"cp{index}",
                        Labels =
                            zone == '-'
                                ? null
                                : new Dictionary<string, string>(StringComparer.Ordinal) { ["topology.kubernetes.io/zone"] = $"{zone}" },
                    },
                }
        );
        var cluster = new ControlPlane
        {
            Spec = { Backup = new() { Schedule = "0 * * * *" } },
            Status = new()
            {
                Endpoint = "lb:6443",
                Etcd = new() { Members = [.. members, new() { IsLearner = true }] },
            },
        };
        change(cluster);
        return string.Join(
            ' ',
            new ConfigurationRiskNoticeRule(() => [.. nodes]).Notices(cluster, ReportedCluster.Now).Select(notice => notice.Reason)
        );
    }
}

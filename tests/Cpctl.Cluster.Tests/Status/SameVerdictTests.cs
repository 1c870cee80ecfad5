using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Status;
using Cpctl.StaticPods.NodeObjects;
using static Cpctl.TestSupport.ReportedCluster;

namespace Cpctl.Cluster.Tests.Status;

/// <summary>
/// `cpctl status` says the same of the same facts, whoever judges them: the operator in its conditions, or the command itself because no
/// operator or no API answers.
/// </summary>
[Trait("Category", "Unit")]
public sealed class SameVerdictTests
{
    private const string Silence = "no operator works";

    private static readonly Dictionary<string, Action<ControlPlaneNodeStatus>> OfNodes = new(StringComparer.Ordinal)
    {
        ["revision 3 failed on cp1"] = node => node.FailedRevision = 3,
        ["etcd on cp1 is not ready"] = node => node.Components = [new ComponentStatus { Name = "etcd", Message = "no answer" }],
        ["the cluster's keys on cp1"] = node => node.Signers = new NodeSigningKeysStatus { Problem = "signers.json is missing" },
        ["the KMS plugin at unix:///kms.sock on cp1"] = node =>
            node.KmsPlugins = [new KmsPluginStatus { Endpoint = "unix:///kms.sock", Problem = "it does not answer" }],
        ["the virtual address has a problem on cp1"] = node => node.VirtualIP = new VirtualIPStatus { Problem = "another machine has it" },
        ["etcd.yaml.bak on cp1"] = node => node.StrayManifests = ["etcd.yaml.bak"],
        ["certificate etcd/server on cp1 expired"] = node => node.Certificates = [Certificate(Now.AddSeconds(-1))],
        ["certificate etcd/server on cp1 should have been renewed"] = node => node.Certificates = [Certificate(Now.AddMinutes(20))],
        ["certificate etcd/server on cp1 is not valid before"] = node => node.Certificates = [Certificate(Now.AddDays(366))],
        ["authority etcd/server on cp1 expires"] = node => node.Certificates = [Certificate(Now.AddMinutes(20)) with { RenewedBy = null }],
    };

    private static readonly Dictionary<string, Action<EtcdClusterStatus>> OfEtcd = new(StringComparer.Ordinal)
    {
        ["etcd member cp1 (a) is unhealthy"] = etcd => etcd.Members = [etcd.Members[0] with { Healthy = false }],
        ["etcd member a has raised the alarm NoSpace"] = etcd => etcd.Alarms = [new EtcdAlarmStatus { Kind = "NoSpace", MemberId = "a" }],
    };

    public static TheoryData<string> Facts => [.. OfNodes.Keys, .. OfEtcd.Keys];

    [Theory]
    [MemberData(nameof(Facts))]
    public void Status_TheSameFact_IsTheSameProblem(string expected)
    {
        var (node, cluster) = (Node("cp1"), ReportedControlPlane());
        OfNodes.GetValueOrDefault(expected)?.Invoke(node.Status!);
        OfEtcd.GetValueOrDefault(expected)?.Invoke(cluster.Status!.Etcd!);

        var told = Assert.Single(ByOperator(cluster, node));

        Assert.StartsWith(expected, told, StringComparison.Ordinal);
        Assert.Equal([told], ByAgent(cluster, node));
        if (OfNodes.ContainsKey(expected))
            Assert.Equal([told], WithoutOperator(cluster, node));
    }

    [Fact]
    public void Status_NothingIsWrong_NobodyNamesAProblem()
    {
        var (node, cluster) = (Node("cp1"), ReportedControlPlane());

        Assert.Empty(ByOperator(cluster, node).Concat(ByAgent(cluster, node)).Concat(WithoutOperator(cluster, node)));
    }

    private static IEnumerable<string> ByOperator(ControlPlane cluster, ControlPlaneNode node)
    {
        var judged = ControlPlaneStatusBuilder.Build(
            new StatusInputs
            {
                ControlPlane = cluster,
                Nodes = [node],
                Rollout = RolloutNodeList.Read([node], cluster, Now),
                Latest = 3,
                VersionOf = _ => "v1.20.2",
                Now = Now,
            }
        );
        var degraded = judged.Conditions.Where(condition => condition.Type == ConditionTypes.Degraded).ToList();
        var told = cluster with { Status = cluster.Status! with { Conditions = degraded } };
        return StatusReportBuilder
            .OfCluster(told, [node], Now)
            .Problems.Select(problem => problem.Replace("degraded: ", "", StringComparison.Ordinal));
    }

    private static IEnumerable<string> WithoutOperator(ControlPlane cluster, ControlPlaneNode node) =>
        StatusReportBuilder.OfCluster(cluster, [node], Now, Silence).Problems.Except([Silence]);

    private static IEnumerable<string> ByAgent(ControlPlane cluster, ControlPlaneNode node) =>
        StatusReportBuilder
            .OfNode(
                new NodeReport
                {
                    Time = Now,
                    Node = node,
                    Etcd = cluster.Status!.Etcd,
                },
                "connection refused"
            )
            .Problems.Skip(1);
}

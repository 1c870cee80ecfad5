using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Status;
using static Cpctl.Cluster.Tests.TestObjects;
using static Cpctl.TestSupport.ReportedCluster;

namespace Cpctl.Cluster.Tests.Status;

[Trait("Category", "Unit")]
public sealed class StatusReportBuilderTests
{
    [Fact]
    public void OfCluster_AllWell_IsHealthy()
    {
        var report = StatusReportBuilder.OfCluster(ReportedControlPlane(), [Node("cp2"), Node("cp1")], Now);
        Assert.Equal(ClusterHealthState.Healthy, report.Health);
        Assert.Empty(report.Problems);
        Assert.Equal(["cp1", "cp2"], report.Nodes.Select(node => node.Name));
        Assert.Equal(["leader", null], report.Nodes.Select(node => node.Etcd));
    }

    [Fact]
    public void OfCluster_NoStatusYet_SaysNoOperator() =>
        ExpectProblem("no operator", new ControlPlane { Spec = { Version = "v1.20.2" } }, Node("cp1"));

    [Theory]
    [InlineData("Available", "False", "not available: why")]
    [InlineData("Available", "Unknown", "not available: why")]
    [InlineData("Degraded", "True", "degraded: why")]
    [InlineData("SpecValid", "False", "is invalid: why")]
    [InlineData("ManifestsApplied", "True", "without running pods: why", "NoPods")]
    public void OfCluster_BadCondition_IsAProblem(string type, string status, string expected, string? reason = null)
    {
        var cluster = ClusterWith(Condition(type, status, "why", reason));
        ExpectProblem(expected, cluster, Node("cp1"));
    }

    [Theory]
    [InlineData("Progressing", "True")]
    [InlineData("Degraded", "False")]
    [InlineData("Upgradeable", "False")]
    public void OfCluster_HarmlessCondition_IsNone(string type, string status)
    {
        var cluster = ClusterWith(Condition(type, status, "why"));
        Assert.Equal(ClusterHealthState.Healthy, StatusReportBuilder.OfCluster(cluster, [Node("cp1")], Now).Health);
    }

    [Fact]
    public void OfCluster_DegradedNamesWhatAnotherConditionIsAbout_SaysItOnce()
    {
        var cluster = ClusterWith(
            Condition("Degraded", "True", "cp3 is silent; etcd on cp2 differs"),
            Condition("EtcdConsistent", "False", "etcd on cp2 differs")
        );

        Assert.Equal(["degraded: cp3 is silent; etcd on cp2 differs"], StatusReportBuilder.OfCluster(cluster, [Node("cp1")], Now).Problems);
    }

    /// <summary>
    /// The operator judges, with the rotation's limits and corrected clocks. By this machine's clock everything of this node would be
    /// overdue.
    /// </summary>
    [Fact]
    public void OfCluster_AnOperatorRenewsTheConditions_NodesAreNotJudgedByOtherLimits()
    {
        var node = Node("cp1");
        node.Status!.LastHeartbeat = Now - TimeSpan.FromHours(3);
        node.Status.Certificates = [Certificate(Now + TimeSpan.FromMinutes(30))];

        Assert.Equal(ClusterHealthState.Healthy, StatusReportBuilder.OfCluster(ReportedControlPlane(), [node], Now).Health);
    }

    [Fact]
    public void OfCluster_NobodyRenewsTheConditions_NodesAreJudgedAsTheOperatorWould()
    {
        var failed = Node("cp1");
        failed.Status!.FailedRevision = 3;
        failed.Status.FailureReason = "exit code 2";
        var silent = Node("cp2");
        silent.Status!.LastHeartbeat = Now - TimeSpan.FromMinutes(7);
        var overdue = Node("cp3");
        overdue.Status!.Certificates = [Certificate(Now + TimeSpan.FromMinutes(30))];

        Assert.Equal(
            [
                "silence",
                "revision 3 failed on cp1, which runs 3 again: exit code 2 (correct the spec, or retry with `cpctl rollout retry`)",
                "the agent of cp2 has not reported since 2029-12-31T23:53:00Z"
                    + " (check that the machine is up and reaches the API; `cpctl status` there asks the agent, "
                    + "and `cpctl machine repair` names what keeps it from starting)",
                "certificate etcd/server on cp3 should have been renewed at 2029-12-31T23:30:00Z and expires at 2030-01-01T00:30:00Z"
                    + " (see `cpctl certs list` and the agent's log)",
            ],
            StatusReportBuilder.OfCluster(ReportedControlPlane(), [failed, silent, overdue], Now, "silence").Problems
        );
    }

    [Fact]
    public void OfNode_ApiDown_IsDegradedAndSaysWhy()
    {
        var report = StatusReportBuilder.OfNode(new NodeReport { Time = Now, Node = Node("cp1") }, "connection refused");
        Assert.Equal((StatusSource.Agent, ClusterHealthState.Degraded), (report.Source, report.Health));
        Assert.Contains("connection refused", Assert.Single(report.Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void OfCluster_NoOperatorWorks_IsTheFirstProblem()
    {
        var node = Node("cp1");
        node.Status!.Operator = new OperatorStatus
        {
            Leads = true,
            Problem = "the ControlPlane's status can't be written: forbidden (403 Forbidden)",
        };
        var report = StatusReportBuilder.OfCluster(ReportedControlPlane(), [node], Now, "no operator works: …");
        Assert.Equal(
            ["no operator works: …", "cp1: its operator: the ControlPlane's status can't be written: forbidden (403 Forbidden)"],
            report.Problems
        );
    }

    private const string Webhook =
        "the API server can't call the admission webhook \"all.example.com\" (…): Internal error occurred: failed calling webhook \"all.example.com\": … (500 InternalError)";

    [Fact]
    public void OfCluster_WritesAreRefused_NamesTheWebhookAndDoesNotBlameWhatEndsForIt()
    {
        var node = Node("cp1");
        node.Status!.Components =
        [
            new ComponentStatus { Name = "kube-scheduler", Message = "it is not running yet" },
            new ComponentStatus { Name = "kube-apiserver", Message = "no answer" },
        ];
        var cluster = ClusterWith(Condition("Degraded", "True", "kube-scheduler on cp1 is not ready", reason: "ComponentNotReady"));
        var local = AgentReport(Node("cp1"), Webhook);

        var problems = StatusReportBuilder.OfCluster(cluster, [node], Now, "no operator works: …", local).Problems;

        Assert.Equal(
            [
                "no operator works: …",
                $"cp1: its agent can't report to the API server: {Webhook}",
                "at the last renewal of the status: degraded: kube-scheduler on cp1 is not ready",
                "kube-scheduler on cp1 is not ready: it is not running yet (it exits when it can't renew its lease, and renewals are refused: the API server can't call the admission webhook \"all.example.com\" and refuses the requests that it must check)",
                "kube-apiserver on cp1 is not ready: no answer (its log on the node shows more)",
            ],
            problems
        );
    }

    /// <summary>Only agents are refused: the operator renews the status, and cannot know why agents are silent.</summary>
    [Fact]
    public void OfCluster_OnlyTheAgentIsRefused_ItsNodeNamesTheWebhook() =>
        Assert.Equal(
            [$"cp1: its agent can't report to the API server: {Webhook}"],
            StatusReportBuilder.OfCluster(ReportedControlPlane(), [Node("cp1")], Now, null, AgentReport(Node("cp1"), Webhook)).Problems
        );

    [Theory]
    [InlineData("no answer yet")]
    [InlineData("No API server can be reached (127.0.0.1:6443: Connection refused).")]
    public void OfCluster_TheAgentJustLostTheApi_IsNoProblem(string told) =>
        Assert.Empty(
            StatusReportBuilder.OfCluster(ReportedControlPlane(), [Node("cp1")], Now, null, AgentReport(Node("cp1"), told)).Problems
        );

    [Fact]
    public void OfCluster_AnAgentSpeaksForTheOperators_ItsWordIsNotOld()
    {
        var cluster = ClusterWith(Condition("Degraded", "True", "why", reason: "OperatorSilent"));
        Assert.Equal(["silence", "degraded: why"], StatusReportBuilder.OfCluster(cluster, [Node("cp1")], Now, "silence").Problems);
    }

    [Fact]
    public void OfNode_ItsReportWasRefused_NamesTheWebhook()
    {
        var node = Node("cp1");
        node.Status!.Components = [new ComponentStatus { Name = "kube-controller-manager" }];
        var problems = StatusReportBuilder.OfNode(AgentReport(node, Webhook), "connection refused").Problems;
        Assert.Equal($"cp1: its agent can't report to the API server: {Webhook}", problems[1]);
        Assert.Contains("kube-controller-manager on cp1 is not ready (it exits when", problems[2], StringComparison.Ordinal);
    }

    private static ControlPlane ClusterWith(params Condition[] conditions)
    {
        var cluster = ReportedControlPlane();
        cluster.Status!.Conditions = conditions;
        return cluster;
    }

    private static NodeReport AgentReport(ControlPlaneNode node, string apiProblem) =>
        new()
        {
            Time = Now,
            Node = node,
            ApiProblem = apiProblem,
        };

    private static void ExpectProblem(string expected, ControlPlane cluster, ControlPlaneNode node)
    {
        var report = StatusReportBuilder.OfCluster(cluster, [node], Now);
        Assert.Equal(ClusterHealthState.Degraded, report.Health);
        Assert.Contains(report.Problems, problem => problem.Contains(expected, StringComparison.Ordinal));
    }
}

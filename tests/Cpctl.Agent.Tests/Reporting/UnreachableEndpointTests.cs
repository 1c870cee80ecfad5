using Cpctl.Agent.Reporting;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Status;
using static Cpctl.TestSupport.ReportedCluster;

namespace Cpctl.Agent.Tests.Reporting;

[Trait("Category", "Unit")]
public sealed class UnreachableEndpointTests
{
    [Theory]
    [InlineData("refused", false, false)]
    [InlineData("refused", true, true)]
    [InlineData(null, false, true)]
    public void Report_AfterAnApiOutage_WithholdsOnlyAFailure(string? problem, bool isApiSteady, bool isSent)
    {
        var status = new ControlPlaneNodeStatus { Endpoints = [new() { Endpoint = "lb:6443", Problem = problem }] };

        var patch = StatusMergePatchBuilder.Of(NodeDiagnosticsBuilder.Of(status, TimeSpan.Zero, [], [], isApiSteady, Now));

        Assert.Equal(isSent, patch["status"]!.AsObject().ContainsKey("endpoints"));
    }

    [Theory]
    [InlineData(ConditionReasons.Unreachable, 10, false)]
    [InlineData(ConditionReasons.Unreachable, 20, true)]
    [InlineData(ConditionReasons.PartlyUnreachable, 600, false)]
    public void Status_OnlyALastingFailureOfAllNodes_IsAProblem(string reason, int seconds, bool isProblem)
    {
        var cluster = ReportedControlPlane();
        var verdict = ConditionResult.False(ConditionTypes.EndpointReachable, reason, "refused");
        cluster.Status!.Conditions = [verdict.After(null, 1, Now.AddSeconds(-seconds))];

        var report = StatusReportBuilder.OfCluster(cluster, [Node("cp1")], Now);

        Assert.Equal(isProblem, report.Problems.Contains("refused", StringComparer.Ordinal));
    }
}

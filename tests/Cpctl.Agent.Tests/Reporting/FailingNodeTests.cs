using System.Text.Json;
using Cpctl.Agent.Reporting;
using Cpctl.Agent.Tests.Simulated;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Status;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal.Cri;
using Cpctl.StaticPods.Caches;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rollouts;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Agent.Tests.Reporting;

/// <summary>Follows failures and outdated facts from the agent's reporter to the Degraded condition.</summary>
[Trait("Category", "Unit")]
public sealed class FailingNodeTests
{
    private static readonly ControlPlaneNodeStatus Healthy = new()
    {
        CurrentRevision = 1,
        LastGoodRevision = 1,
        Phase = AgentPhases.Ready,
        Components = [new ComponentStatus { Name = "kube-apiserver", Ready = true }],
    };

    private readonly FakeTimeProvider _time = new();
    private readonly SimulatedApi _api = new();
    private readonly FailureTracker _failures;
    private readonly BackgroundStatusSender _reporter;

    public FailingNodeTests()
    {
        _failures = new FailureTracker(_time);
        _reporter = new BackgroundStatusSender(_api, _failures, _time, NullLogger.Instance);
    }

    [Fact]
    public async Task RuntimeStops_HeartbeatsGoOn_NodeIsUnknownAndTheCauseIsNamed()
    {
        await RunAsync(5);
        _failures.Failed("observing the node", new CriException("container runtime at /run/c.sock: refused", isUnreachable: true));
        await RunAsync(40, observes: false);

        var degraded = Degraded(Node());
        Assert.Equal(ConditionReasons.NodeUnobserved, degraded.Reason);
        Assert.Matches("agent on cp1 .* container runtime at /run/c.sock: refused .*systemctl status containerd", degraded.Message);
        Assert.False(Assert.Single(Node().Status!.Components).Ready);
        Assert.Equal(ConditionStatus.Unknown, AvailableConditionRule.Decide(Inputs(Node())).Status);

        _failures.Succeeded("observing the node");
        await RunAsync(5);
        Assert.Equal(ConditionReasons.AsExpected, Degraded(Node()).Reason);
    }

    [Fact]
    public async Task StepFails_RolloutStatusNamesTheError()
    {
        _failures.Failed("changing the node", "Read-only file system");
        await RunAsync(35);

        var node = Node() with { Spec = new ControlPlaneNodeSpec { TargetRevision = 2 } };

        var rollout = RolloutReportBuilder.Of(new ControlPlane(), [node], _time.GetUtcNow());
        Assert.Equal("changing the node fails: Read-only file system", Assert.Single(rollout.Nodes).Why);
        Assert.Equal(ConditionReasons.ActivityFailing, Degraded(node).Reason);
    }

    [Fact]
    public async Task LeadersControllerFails_IsNamedInDegradedAndRolloutStatus_UntilTheTermEnds()
    {
        var state = new OperatorProblemTracker("cp1", _time);
        state.LeaderFailures.ReportNow("controller rollout", "a bug");
        _reporter.Publish(Healthy with { Operator = state.Now(leads: true, leaseProblem: null) });

        await RunAsync(5, observes: false);

        Assert.StartsWith(
            "the operator on cp1 reports a failure of controller rollout",
            Degraded(Node()).Message,
            StringComparison.Ordinal
        );
        Assert.EndsWith("fails: a bug", RolloutReportBuilder.Of(new(), [Node()], _time.GetUtcNow()).Reason, StringComparison.Ordinal);
        Assert.Empty(state.Now(leads: false, leaseProblem: null).Failures);
    }

    [Fact]
    public async Task ApiWasDown_FailedRequestsCountOnlyIfTheyOutlastTheOutage()
    {
        _api.IsDown = true;
        _failures.Failed("watching secrets", new KubernetesTransportException("refused", inner: null));
        await RunAsync(60);
        _api.IsDown = false;

        await RunAsync(40);
        Assert.Equal(ConditionReasons.AsExpected, Degraded(Node()).Reason);
        await RunAsync(15);
        Assert.Equal(ConditionReasons.ActivityFailing, Degraded(Node()).Reason);
    }

    [Fact]
    public async Task AgentNeverObserved_ReportsItsFailureAndErasesNothing()
    {
        _failures.ReportNow("observing the node", "refused");

        await RunAsync(5, observes: false);

        Assert.Equal(["lastHeartbeat", "diagnostics"], Assert.Single(_api.Patches)["status"]!.AsObject().Select(field => field.Key));
    }

    [Fact]
    public async Task NothingChanges_OnlyHeartbeatsAreWritten()
    {
        await RunAsync(60);

        Assert.Equal(4, _api.Patches.Count);
    }

    [Fact]
    public async Task AgentStops_IsNamedAfter40Seconds_AndItsFailuresAreDropped()
    {
        _failures.ReportNow("writing", "disk full");
        await RunAsync(5);
        _time.Advance(TimeSpan.FromSeconds(35));

        Assert.Equal(ConditionReasons.NodeSilent, Degraded(Node()).Reason);
        Assert.DoesNotContain("disk full", Degraded(Node()).Message, StringComparison.Ordinal);
        Assert.False(AgentLiveness.IsSilent(Node(), _time.GetUtcNow()));
    }

    [Fact]
    public async Task AgentOfAnEarlierReleaseTakesOver_DiagnosticsThatItLeavesInPlaceAreIgnored()
    {
        _failures.ReportNow("writing", "disk full");
        await RunAsync(5);
        var node = Node();
        node.Status!.LastHeartbeat = _time.GetUtcNow();
        _time.Advance(TimeSpan.FromSeconds(60));

        Assert.Equal(ConditionReasons.AsExpected, Degraded(new NodeClocks(_time).Receive(node)).Reason);
    }

    [Theory]
    [InlineData(50)]
    [InlineData(-50)]
    [InlineData(7200)]
    public async Task ClocksDiffer_AReportingNodeIsObserved(int operatorIsAhead)
    {
        var clock = new FakeTimeProvider(_time.GetUtcNow().AddSeconds(operatorIsAhead));
        var clocks = new NodeClocks(clock);
        await RunAsync(15);
        clocks.Receive(Node());
        clock.Advance(TimeSpan.FromSeconds(15));
        await RunAsync(5);

        var received = clocks.Receive(Node());

        Assert.True(AgentLiveness.IsObserved(received, clock.GetUtcNow().AddSeconds(30)));
        Assert.False(AgentLiveness.IsObserved(received, clock.GetUtcNow().AddSeconds(40)));
    }

    [Fact]
    public async Task AThousandWorkersShareAnError_ItIsOneShortProblem()
    {
        _failures.ReportNow("writing", "disk full");
        await RunAsync(5);
        var worker = Node() with { Spec = new ControlPlaneNodeSpec { Role = NodeRoles.Worker } };
        var workers = Enumerable.Range(0, 1000).Select(i => worker with { Metadata = new ObjectMeta { Name = $"w{i}" } }).ToList();

        var degraded = DegradedConditionRule.Decide(Inputs(Node()) with { Workers = workers });

        Assert.Matches("^the agent on cp1, w0, [^;]* and 991 more [^;]*disk full[^;]*;[^;]*$", degraded.Message);
    }

    [Fact]
    public async Task OnlyAWorkerFails_IsDegradedButUpgradeable()
    {
        await RunAsync(5);
        var healthy = Node();
        _failures.ReportNow("writing", "disk full");
        await RunAsync(5);
        var worker = Node() with { Spec = new ControlPlaneNodeSpec { Role = NodeRoles.Worker } };
        var fine = ConditionResult.True(ConditionTypes.SpecValid, ConditionReasons.AsExpected, "");

        var degraded = DegradedConditionRule.Decide(Inputs(healthy) with { Workers = [worker] });

        Assert.Equal(ConditionReasons.WorkerFailing, degraded.Reason);
        Assert.True(UpgradeableConditionRule.Decide("v1.34.3", fine, degraded, fine).IsTrue);
    }

    [Fact]
    public async Task UpkeepFails_IsANoticeThatDisplacesNoFaultAndEndsByItself()
    {
        for (var i = 0; i < 6; i++)
            _failures.Notice($"upkeep {i}", new IOException("AccessDenied"));
        await RunAsync(35);

        Assert.Equal(ConditionReasons.AsExpected, Degraded(Node()).Reason);
        Assert.Matches("agent on cp1 .*AccessDenied", Assert.Single(RepeatedFailureRules.Notices(Inputs(Node()))).Message);

        _failures.ReportNow("writing", "disk full");
        await RunAsync(5);
        Assert.Equal(ConditionReasons.ActivityFailing, Degraded(Node()).Reason);

        await RunAsync(600);
        Assert.Empty(RepeatedFailureRules.Notices(Inputs(Node())));
    }

    [Theory]
    [InlineData(false, 45)]
    [InlineData(true, 100)]
    public async Task WorkersAgentStops_IsLate(bool isOfEarlierRelease, int seconds)
    {
        await RunAsync(5);
        var worker = Node() with { Spec = new ControlPlaneNodeSpec { Role = NodeRoles.Worker } };
        if (isOfEarlierRelease)
            worker = worker with { Status = worker.Status! with { Diagnostics = null } };
        await RunAsync(seconds - 10);
        Assert.False(AgentLiveness.IsLate(worker, _time.GetUtcNow()));

        await RunAsync(5);

        Assert.Equal(!isOfEarlierRelease, AgentLiveness.IsObserved(worker, _time.GetUtcNow()));
        Assert.True(AgentLiveness.IsLate(worker, _time.GetUtcNow()));
    }

    [Theory]
    [InlineData(true, ConditionReasons.AsExpected, 4)]
    [InlineData(false, ConditionReasons.NodeUnobserved, 5)]
    public async Task FactOfAnotherLoop_IsRenewedOnlyByThatLoop_AndCostsAWriteOnlyWhenOutdated(bool loopRuns, string reason, int writes)
    {
        var (age, start) = (new StatusFieldAge(StatusFieldFreshness.VirtualIP, _time).Renewed(), _time.GetUtcNow());
        for (var turn = 0; turn < 12; turn++)
        {
            _reporter.Publish(Healthy with { VirtualIP = new() { Held = true } }, loopRuns ? age.Renewed() : age);
            await RunAsync(5, observes: false);
        }

        var status = Node().Status!;
        Assert.Equal((reason, writes, loopRuns), (Degraded(Node()).Reason, _api.Patches.Count, status.VirtualIP!.Held));
        Assert.Equal(loopRuns ? status.LastHeartbeat : start, Assert.Single(status.Diagnostics!.Facts).ObservedAt);
        Assert.True(Assert.Single(status.Components).Ready);
    }

    private async Task RunAsync(int seconds, bool observes = true)
    {
        for (var passed = 0; passed < seconds; passed += 5)
        {
            if (observes)
                _reporter.Publish(Healthy);
            await _reporter.ReportAsync(TestContext.Current.CancellationToken);
            _time.Advance(TimeSpan.FromSeconds(5));
        }
    }

    private ControlPlaneNode Node() =>
        new()
        {
            Metadata = new ObjectMeta { Name = "cp1" },
            Spec = new ControlPlaneNodeSpec { TargetRevision = 1 },
            Status = _api.Patches[^1]["status"].Deserialize(ApiJson.Default.ControlPlaneNodeStatus),
        };

    private ConditionResult Degraded(ControlPlaneNode node) => DegradedConditionRule.Decide(Inputs(node));

    private StatusInputs Inputs(ControlPlaneNode node) =>
        new()
        {
            ControlPlane = new ControlPlane(),
            Nodes = [node],
            Rollout = RolloutNodeList.Read([node], new ControlPlane(), _time.GetUtcNow()),
            VersionOf = _ => null,
            Now = _time.GetUtcNow(),
        };
}

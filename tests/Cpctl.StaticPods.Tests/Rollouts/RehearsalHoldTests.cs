using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.StaticPods.Tests.Rollouts;

[Trait("Category", "Unit")]
public sealed class RehearsalHoldTests
{
    private const string New = "v1.34.3";

    private static readonly DateTimeOffset Now = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly ControlPlane _cluster = new()
    {
        Spec = new()
        {
            Version = New,
            Upgrade = new() { Rehearse = true },
        },
        Status = new(),
    };

    [Theory]
    [InlineData(RehearsalPhases.Passed, 23, null)]
    [InlineData(RehearsalPhases.Passed, 25, ConditionReasons.Rehearsing)]
    [InlineData(RehearsalPhases.Running, 0, ConditionReasons.Rehearsing)]
    [InlineData(RehearsalPhases.Failed, 0, ConditionReasons.Rehearsing)]
    [InlineData(RehearsalPhases.Harmful, 0, ConditionReasons.ApprovalNeeded)]
    public void Of_OnlyARecentPass_EndsTheHold(string phase, int hours, string? reason)
    {
        Record(phase, hours);

        Assert.Equal(reason, Reason(New));
    }

    [Fact]
    public void Of_APass_CountsOnlyForItsVersionAndSettings()
    {
        Record(RehearsalPhases.Passed);
        _cluster.Spec.Rollout.VerifyTimeout = "9m";
        Assert.Null(Reason(New));
        Assert.Equal(ConditionReasons.Rehearsing, Reason("v1.34.4"));

        _cluster.Spec.ApiServer.ExtraArgs = new Dictionary<string, string>(StringComparer.Ordinal) { ["v"] = "4" };
        Assert.Equal(ConditionReasons.Rehearsing, Reason(New));
    }

    [Fact]
    public void Of_TheSchedulersFlagsAreCorrected_IsRehearsedAgain()
    {
        Record(RehearsalPhases.Harmful);
        _cluster.Spec.Scheduler.ExtraArgs = new Dictionary<string, string>(StringComparer.Ordinal) { ["v"] = "4" };

        Assert.Equal(ConditionReasons.Rehearsing, Reason(New));
    }

    [Fact]
    public void Candidate_OfAnAutomaticUpdate_HasTheReleasesScheduler()
    {
        _cluster.Spec.Updates = new UpdatesSpec();
        _cluster.Status!.Updates = new()
        {
            Available = new() { Kubernetes = "v1.34.4", Images = ["kube-scheduler@sha256:new"] },
        };

        Assert.Equal("registry.k8s.io/kube-scheduler:v1.34.4@sha256:new", RehearsalHold.Candidate(_cluster, "v1.34.4").Images.Scheduler);
    }

    [Fact]
    public void Of_ASkippedRehearsal_HoldsOnlyASpecThatAsksForOne()
    {
        Record(RehearsalPhases.Skipped);
        Assert.Equal(ConditionReasons.Rehearsing, Reason(New));

        _cluster.Spec.Upgrade = null;
        Assert.Null(Reason(New));
    }

    [Fact]
    public void Of_AllAgentsAreTooOld_AsksForAPerson() =>
        Assert.Equal(ConditionReasons.ApprovalNeeded, RehearsalHold.Of(_cluster, New, [Node([])], "", Now)?.Reason);

    [Theory]
    [InlineData(null, "registry.k8s.io/kube-apiserver:v1.34.4@sha256:new")]
    [InlineData("registry.k8s.io/kube-apiserver:v1.34.3@sha256:old", "registry.k8s.io/kube-apiserver:v1.34.4@sha256:new")]
    [InlineData("own.example:5000/api:v1.34.3@sha256:old", "own.example:5000/api:v1.34.4")]
    [InlineData("own.example/api:v1.34.4@sha256:own", "own.example/api:v1.34.4@sha256:own")]
    public void Candidate_HasTheImageThatTheUpgradeWouldRun(string? named, string image)
    {
        (_cluster.Spec.Images.ApiServer, _cluster.Spec.Updates) = (named, new UpdatesSpec());
        _cluster.Status!.Updates = new()
        {
            Available = new() { Kubernetes = "v1.34.4", Images = ["kube-apiserver@sha256:new"] },
        };

        Assert.Equal(image, RehearsalHold.Candidate(_cluster, "v1.34.4").Images.ApiServer);
    }

    /// <summary>Revision 1 has the version <paramref name="before"/>, and the latest revision, 2, has the spec's.</summary>
    [Theory]
    [InlineData("v1.33.4", 1L, 1L, true)]
    [InlineData("v1.34.0", 1L, 1L, true)]
    [InlineData("v1.33.4", 2L, 1L, false)]
    [InlineData("v1.34.3", 1L, 1L, false)]
    [InlineData("v1.34.4", 1L, 1L, false)]
    [InlineData("v1.35.0", 1L, 1L, false)]
    [InlineData("v1.33.4", 0L, null, false)]
    public void ForRollout_HoldsOnlyAnUpgradeThatHasNotBegun(string before, long target, long? lastGood, bool isHeld) =>
        Assert.Equal(isHeld, Step(before, target, lastGood) is not null);

    [Fact]
    public void ForRollout_WithoutTheSetting_HoldsNothing()
    {
        Record(RehearsalPhases.Harmful);
        _cluster.Spec.Upgrade = null;

        Assert.Null(Step("v1.33.4", 1, 1));
    }

    [Fact]
    public void ForRollout_TheOldSpecIsWrittenAgain_DoesNotReleaseTheHeldRevision()
    {
        Record(RehearsalPhases.Harmful);
        Assert.IsType<RolloutStep.Paused>(Step("v1.33.4", 1, 1));

        (_cluster.Spec.Version, _cluster.Spec.Upgrade) = ("v1.33.4", null);
        Assert.Equal(new RolloutStep.Wait($"the spec no longer asks for {New}"), Step("v1.33.4", 1, 1));
    }

    private static ControlPlaneNode Node(IReadOnlyList<string> capabilities) =>
        new()
        {
            Spec = new() { Role = NodeRoles.ControlPlane },
            Status = new()
            {
                LastHeartbeat = Now,
                Capabilities = new() { Names = capabilities },
            },
        };

    private string? Reason(string version) => RehearsalHold.Of(_cluster, version, [Node([]), Node(AgentCapabilities.All)], "", Now)?.Reason;

    private RolloutStep? Step(string before, long target, long? lastGood)
    {
        var node = new RolloutNode
        {
            Name = "cp1",
            Target = target,
            LastGood = lastGood,
        };
        var state = new RolloutPlannerInputs
        {
            Nodes = [node],
            Latest = 2,
            EtcdHashes = new Dictionary<long, string>(),
        };
        return RehearsalHold.ForRollout(_cluster, state, number => number == 2 ? New : before, [Node(AgentCapabilities.All)], Now);
    }

    private void Record(string phase, int hours = 0)
    {
        var hash = RehearsalHold.Hash(RehearsalHold.Candidate(_cluster, New));
        var result = new RehearsalStatus
        {
            Version = New,
            SpecHash = hash,
            Phase = phase,
            StartedAt = Now.AddHours(-hours),
        };
        _cluster.Status!.Upgrade = new() { Rehearsal = result };
    }
}

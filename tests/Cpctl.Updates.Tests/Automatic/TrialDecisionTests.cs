using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.TestSupport;
using Cpctl.Updates.Automatic;

namespace Cpctl.Updates.Tests.Automatic;

/// <summary>A trial of v1.34.3 on one node. Revision 1 has v1.33.4, and revision 2 is the trial's.</summary>
[Trait("Category", "Unit")]
public sealed class TrialDecisionTests
{
    private static readonly DateTimeOffset Now = Situations.Now;

    private static readonly UpgradeTrialStatus Begun = new()
    {
        Version = "v1.34.3",
        From = "v1.33.4",
        Etcd = "3.5.30",
        Phase = TrialPhases.RollingOut,
        StartedAt = Now,
        KnownProblems = ["logs"],
    };

    private static readonly RolloutNode Well = new()
    {
        Name = "cp1",
        Target = 2,
        Current = 2,
        LastGood = 2,
        Ready = true,
        Reachable = true,
    };

    [Theory]
    [InlineData(23, null, false, 0, true, TrialPhases.Running)]
    [InlineData(24, null, false, 0, true, TrialPhases.Committing)]
    [InlineData(24, null, false, 0, false, TrialPhases.Running)]
    [InlineData(24, "logs", false, 9, true, TrialPhases.Committing)]
    [InlineData(24, "dns", false, 4, true, TrialPhases.Running)]
    [InlineData(1, "dns", false, 5, true, TrialPhases.Undoing)]
    [InlineData(1, "dns", true, 5, false, TrialPhases.Running)]
    public void Running_EndsByItsTimeOrByANewProblem(int hours, string? check, bool isExcused, int minutes, bool isReady, string phase)
    {
        var since = Now.AddHours(-hours);
        var trial = Begun with { Phase = TrialPhases.Running, RunningSince = since, EndsAt = since.AddHours(24) };
        Finding[] problems = check is null ? [] : [new(Severity.Error, null, "no answer", "") { Check = check, IsIgnored = isExcused }];
        var input = Input(trial, Well with { Ready = isReady }) with { Verification = new(problems, 2, TimeSpan.FromMinutes(minutes)) };

        Assert.Equal(phase, TrialDecision.Next(input)!.Phase);
    }

    [Theory]
    [InlineData(null, TrialPhases.Undoing)]
    [InlineData("registry.k8s.io/kube-apiserver:v1.34.3", TrialPhases.RollingOut)]
    public void NodeFallsBack_UndoesTheTrial_UnlessAnImageWasMissing(string? image, string phase)
    {
        var next = TrialDecision.Next(Input(Begun, Well with { Current = 1, LastGood = 1, Failed = 2, MissingImage = image }))!;

        Assert.Equal((phase, image is null), (next.Phase, next.Rejected));
    }

    [Fact]
    public void OldVersionInTheSpec_UndoesTheTrial_AndSaysSo()
    {
        var input = Input(Begun, Well);
        input.ControlPlane.Spec.Version = "v1.33.4";

        var next = TrialDecision.Next(input)!;

        Assert.Equal((TrialPhases.Undoing, "the version was set back"), (next.Phase, next.Message));
    }

    [Fact]
    public void JoinFails_DoesNotUndoTheTrial()
    {
        var joining = Well with { Name = "cp2", Current = null, LastGood = null, Failed = 2 };

        Assert.Equal(TrialPhases.Running, TrialDecision.Next(Input(Begun, Well) with { Nodes = [Well, joining] })!.Phase);
    }

    [Theory]
    [InlineData(Severity.Error, 0, true)]
    [InlineData(Severity.Unchecked, 0, false)]
    [InlineData(Severity.Unchecked, 5, true)]
    public void VerificationBeforeTheTrial_IsRepeatedIfItCouldNotRun(Severity severity, int minutes, bool isRecorded)
    {
        var result = new VerificationResult([new(severity, null, "no answer", "") { Check = "api" }], 1, TimeSpan.FromMinutes(minutes));

        var next = TrialDecision.Next(Input(Begun with { KnownProblems = null }, Well) with { Verification = result })!;

        Assert.Equal((isRecorded, isRecorded), (next.KnownProblems is ["api"], next.Message is null));
    }

    [Theory]
    [InlineData(TrialPhases.Running, false, "v1.33.4 v1.34.3 3.5.30 r.example/proxy:v1.33.4")]
    [InlineData(TrialPhases.Undone, true, "v1.33.4 v1.33.4 3.5.30 r.example/proxy:v1.33.4")]
    [InlineData(TrialPhases.Committing, false, "v1.34.3 v1.34.3 3.6.14 r.example/proxy:v1.34.3")]
    public void EffectiveSpec_KeepsTheRestBackUntilTheCommit(string phase, bool isRejected, string versions)
    {
        var controlPlane = Input(Begun with { Phase = phase, Rejected = isRejected }, Well).ControlPlane;
        controlPlane.Spec.Etcd.Version = "3.6.14";
        controlPlane.Spec.Images.KubeProxy = "r.example/proxy:v1.34.3";

        var spec = EffectiveSpec.Of(controlPlane).Spec;

        Assert.Equal(versions, $"{spec.Version} {spec.BinaryVersion} {spec.EtcdVersion} {spec.Images.KubeProxy}");
    }

    [Theory]
    [InlineData(TrialPhases.Running, "v1.34.3", false)]
    [InlineData(TrialPhases.Committed, "v1.34.3", true)]
    [InlineData(TrialPhases.Undoing, "v1.33.4", false)]
    public void AutomaticUpdate_WaitsForItsTrial_AndFailsWithIt(string phase, string target, bool isComplete)
    {
        var status = new UpdatesStatus
        {
            Target = new()
            {
                Kubernetes = "v1.34.3",
                Etcd = "3.5.30",
                SetAt = Now,
                Verified = 3,
            },
            Previous = new() { Kubernetes = "v1.33.4", Etcd = "3.5.30" },
        };
        var controlPlane = Situations.ControlPlane(Situations.Minors);
        controlPlane.Status!.Upgrade = new() { Trial = Begun with { Phase = phase, Rejected = phase == TrialPhases.Undoing } };
        var outcome = new ControlPlaneUpdateProgress
        {
            Changed = 3,
            IsInstalled = true,
            IsEverywhere = true,
        };

        var next = InProgressUpdatePlanner.Next(status, Situations.Of(controlPlane, status, outcome)).Target!;

        Assert.Equal((target, isComplete), (next.Kubernetes, next.CompletedAt is not null));
    }

    private static TrialInput Input(UpgradeTrialStatus trial, RolloutNode node) =>
        new(
            new ControlPlane
            {
                Spec = TestSpecs.Spec("v1.34.3") with { Upgrade = new() { Trial = new() } },
                Status = new() { Upgrade = new() { Trial = trial } },
            },
            2,
            number => TestSpecs.Spec("v1.33.4").WithTrialVersion(number == 2 ? "v1.34.3" : null),
            [node],
            Now
        );
}

using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.KubeClient;
using Cpctl.StaticPods.Rollouts;
using Cpctl.Updates.Automatic;
using Cpctl.Updates.Tests.Releases;

namespace Cpctl.Updates.Tests.Automatic;

/// <summary>An update that is under way on three control-plane nodes, from v1.30.2 with etcd 3.5.30.</summary>
[Trait("Category", "Unit")]
public sealed class InProgressUpdatePlannerTests
{
    private static readonly DateTimeOffset Now = Situations.Now;
    private static readonly Finding Logs = new(Severity.Error, "w1", "404", "") { Check = "logs" };
    private static readonly Finding Dns = new(Severity.Error, null, "no answer", "") { Check = "dns" };
    private static readonly TimeSpan Limit = GoDuration.Parse(new RolloutSpec().VerifyTimeout);

    [Theory]
    [InlineData(null, 0, false, 0)]
    [InlineData(0, 0, false, null)]
    [InlineData(0, 1, true, null)]
    [InlineData(0, 1, false, 1)]
    [InlineData(1, 1, false, null)]
    [InlineData(2, 3, false, 3)]
    public void ControlPlane_IsVerifiedBeforeAndAfterEachNode_AndTheRolloutWaitsForThat(int? verified, int changed, bool isBusy, int? due)
    {
        var situation = Of(Begun(target => target with { Verified = verified }), new() { Changed = changed, IsBusy = isBusy });

        Assert.Equal(due, InProgressUpdatePlanner.DueVerification(situation));
        Assert.Equal(verified != changed, AutoUpdateThrottle.ForRollout(situation.ControlPlane, changed, Now) is RolloutStep.Wait);
        Assert.NotNull(AutoUpdateThrottle.ForKubelets(situation.ControlPlane, [], Now));
    }

    [Theory]
    [InlineData(0, 0, true, null)]
    [InlineData(0, 1, true, 1)]
    [InlineData(4, 7, true, null)]
    [InlineData(4, 9, true, 9)]
    [InlineData(4, 7, false, 7)]
    public void Kubelets_AreVerifiedWhenTheirNumberHasDoubledAndAtTheEnd(int verified, int changed, bool areLeft, int? due)
    {
        var situation = Of(Begun(target => target with { CompletedAt = Now, Verified = verified })) with
        {
            Kubelets = new() { Changed = changed, Behind = areLeft ? ["w1"] : [] },
        };
        var node = new KubeNode { Status = new() { NodeInfo = new() { KubeletVersion = "v1.30.3" } } };

        Assert.Equal(due, InProgressUpdatePlanner.DueVerification(situation));
        Assert.Equal(
            areLeft && due is not null,
            AutoUpdateThrottle.ForKubelets(situation.ControlPlane, [.. Enumerable.Repeat(node, changed)], Now) is not null
        );
        Assert.Null(AutoUpdatePlanner.Next(situation).Target!.FinishedAt);
    }

    [Theory]
    [InlineData(true, "0 2 * * *", ConditionReasons.UpdatesHeld)]
    [InlineData(false, "0 4 * * *", ConditionReasons.OutsideWindow)]
    [InlineData(false, "no cron at all here", ConditionReasons.OutsideWindow)]
    public void HoldOrClosedWindow_InTheMiddle_StopsNodesAndKubelets(bool hold, string schedule, string reason)
    {
        var updates = Situations.Updates with { Hold = hold, Windows = [new() { Schedule = schedule, Duration = "1h" }] };
        var nodes = Situations.Of(Situations.ControlPlane(updates), Begun(target => target with { Verified = 1 }), new() { Changed = 1 });
        var kubelets = Situations.Of(Situations.ControlPlane(updates), Begun(target => target with { Verified = 0, CompletedAt = Now }));

        Assert.IsType<RolloutStep.Paused>(AutoUpdateThrottle.ForRollout(nodes.ControlPlane, 1, Now));
        Assert.Equal(reason, AutoUpdatePlanner.Next(nodes).Blocked?.Reason);
        Assert.NotNull(AutoUpdateThrottle.ForKubelets(kubelets.ControlPlane, [], Now));
    }

    [Fact]
    public void Verification_FailedBeforeAnyChange_CountsOnlyWhatIsNew()
    {
        var known = AutoUpdatePlanner.Next(Of(Begun()) with { Verification = new([Dns], 2, Limit) });
        Assert.Equal((0, "dns"), (known.Target!.Verified, known.Target.KnownProblems.Single()));

        var first = Of(known, new() { Changed = 1 });
        Assert.Equal(1, AutoUpdatePlanner.Next(first with { Verification = new([Dns], 1, default) }).Target!.Verified);
        Assert.Equal(
            "with 1 of 3 control-plane nodes changed, the cluster fails its verification: logs/w1: 404 (nodes return to v1.30.2)",
            AutoUpdatePlanner.Next(first with { Verification = new([Dns, Logs], 2, Limit) }).Failed.Single().Message
        );
    }

    [Theory]
    [InlineData(1, 60)]
    [InlineData(9, 1)]
    public void Verification_FailsOnceOrBriefly_IsRepeated(int attempts, int minutes)
    {
        var situation = Of(Begun(target => target with { Verified = 0 }), new() { Changed = 1 });

        var next = AutoUpdatePlanner.Next(situation with { Verification = new([Logs], attempts, TimeSpan.FromMinutes(minutes)) });

        Assert.Equal((situation.Status.Target, 0), (next.Target, next.Failed.Count));
    }

    /// <summary>What fails, and the versions of Kubernetes, etcd and kubelets that nodes get afterwards.</summary>
    [Theory]
    [InlineData("v1.30.3", "3.5.31", "first node", "v1.30.2 3.5.30 v1.30.2")]
    [InlineData("v1.30.3", "3.5.31", "last verification", "v1.30.2 3.5.30 v1.30.2")]
    [InlineData("v1.30.3", "3.5.31", "kubelet", "v1.30.3 3.5.31 v1.30.2")]
    [InlineData("v1.31.0", "3.6.11", "first node", "v1.30.2 3.5.30 v1.30.2")]
    [InlineData("v1.31.0", "3.6.11", "last node's image", "v1.30.2 3.5.30 v1.30.2")]
    [InlineData("v1.31.0", "3.6.11", "last node", "v1.30.2 3.6.11 v1.30.2")]
    [InlineData("v1.31.0", "3.6.11", "last verification", "v1.31.0 3.6.11 v1.30.2")]
    [InlineData("v1.31.0", "3.6.11", "kubelet", "v1.31.0 3.6.11 v1.30.2")]
    public void Failure_GoesBackAsFarAsStoredDataAllows(string kubernetes, string etcd, string what, string expected)
    {
        var release = TestPublisher.Release(kubernetes, Now, etcd);
        var begun = Situations.Begun(release);
        begun = begun with { Target = begun.Target! with { Verified = 0, CompletedAt = what == "kubelet" ? Now : null } };
        var outcome = what switch
        {
            "first node" => new ControlPlaneUpdateProgress { Failure = new("it ended") },
            "last node" => new ControlPlaneUpdateProgress { Failure = new("it ended"), HasReachedAll = true },
            "last node's image" => new ControlPlaneUpdateProgress { Failure = new("no image", MayBeMissing: true), HasReachedAll = true },
            _ => new ControlPlaneUpdateProgress
            {
                Changed = 3,
                IsEverywhere = true,
                HasReachedAll = true,
            },
        };
        var held = Situations.ControlPlane(Situations.Minors with { Hold = true });

        var next = AutoUpdatePlanner.Next(
            Situations.Of(held, begun, outcome) with
            {
                Kubelets = new() { Failure = what == "kubelet" ? new("it ended") : null },
                Verification = new([Logs], 2, Limit),
            }
        );

        var after = Situations.Of(held, next).ControlPlane;
        Assert.Equal(expected, $"{after.Spec.Version} {after.Spec.EtcdVersion} {after.Spec.KubeletTag() ?? after.Spec.Version}");
        Assert.Equal(kubernetes, next.Failed.Single().Name);
        Assert.Null(AutoUpdateThrottle.UnderWay(after));
        var again = AutoUpdatePlanner.Next(Situations.Of(Situations.ControlPlane(Situations.Minors), next, null, release));
        Assert.Equal(ConditionReasons.ReleaseFailed, again.Blocked?.Reason);
    }

    [Fact]
    public void Failure_OfCpctlWithASpecThatNamesNoImage_ReturnsToTheImageThatRan()
    {
        var controlPlane = Situations.ControlPlane();
        (controlPlane.Spec.Images.Cpctl, controlPlane.Status!.CpctlImage) = (null, "r.example/cpctl:0.1.0");
        var begun = AutoUpdatePlanner.Next(Situations.Of(controlPlane, null, null, Situations.Next with { Cpctl = "0.2.0" }));
        var failing = Situations.Of(controlPlane, begun, new() { Failure = new("the agent ended") });

        var after = Situations.Of(controlPlane, AutoUpdatePlanner.Next(failing));

        Assert.Equal("r.example/cpctl:0.2.0", failing.ControlPlane.Spec.Images.Cpctl);
        Assert.Equal("r.example/cpctl:0.1.0", after.ControlPlane.Spec.Images.Cpctl);
    }

    [Fact]
    public void BlockedDrain_IsToldAndALaterPatchTakesOver()
    {
        var status = Begun(target => target with { Verified = 0, CompletedAt = Now });
        var kubelets = new KubeletUpdateState { Behind = ["w1"], BlockedDrains = "w1 can't be drained" };
        var later = Situations.Of(Situations.ControlPlane(), status, null, TestPublisher.Release("v1.30.4", Now));

        Assert.Equal(ConditionReasons.DrainBlocked, AutoUpdatePlanner.Next(Of(status) with { Kubelets = kubelets }).Blocked?.Reason);
        Assert.Equal("v1.30.4", AutoUpdatePlanner.Next(later with { Kubelets = kubelets }).Target!.Name);
    }

    [Fact]
    public void LaterPatch_TakesOverAndFails_KubeletsStayWhereTheyWere()
    {
        var waiting = Begun(target => target with { Verified = 0, CompletedAt = Now });
        var later = Situations.Of(Situations.ControlPlane(), waiting, null, TestPublisher.Release("v1.30.4", Now));
        var begun = AutoUpdatePlanner.Next(later with { Kubelets = new() { Behind = ["w1"] } });

        var after = Of(AutoUpdatePlanner.Next(Of(begun, new() { Failure = new("it ended") }))).ControlPlane.Spec;

        Assert.Equal(("v1.30.3", "v1.30.2"), (after.Version, after.KubeletTag()));
    }

    [Fact]
    public void Release_IsWithdrawnInTheMiddle_IsTakenBack()
    {
        var situation = Situations.Of(Situations.ControlPlane(), Begun(), null, Situations.Next with { Withdrawn = "it loses pods" });

        Assert.Equal(
            "its publisher has withdrawn it: it loses pods (nodes return to v1.30.2)",
            AutoUpdatePlanner.Next(situation).Failed.Single().Message
        );
    }

    [Fact]
    public void AutomaticNone_InTheMiddle_TakesTheReleaseBackWithoutBlame()
    {
        var controlPlane = Situations.ControlPlane(Situations.Updates with { Automatic = AutomaticUpdates.None, Hold = true });

        var next = AutoUpdatePlanner.Next(Situations.Of(controlPlane, Begun(), new() { Changed = 1 }));

        Assert.Equal(("v1.30.2", 0), (next.Target!.Name, next.Failed.Count));
        Assert.Null(AutoUpdateThrottle.ForRollout(Situations.Of(controlPlane, next).ControlPlane, 1, Now));
    }

    [Fact]
    public void Verification_NodeIsOffAtTheBeginning_DelaysNothingAndNeverCounts()
    {
        var next = AutoUpdatePlanner.Next(Of(Begun()) with { Verification = new([Logs with { IsIgnored = true }], 1, default) });

        Assert.Equal((0, "logs/w1"), (next.Target!.Verified, next.Target.KnownProblems.Single()));
    }

    [Fact]
    public async Task Verification_CannotRun_HoldsTheUpdateAndBecomesNoKnownProblem()
    {
        var verifier = new UpdateVerifier(_ => throw new KubernetesTransportException("no answer", null), TimeProvider.System);
        var result = await verifier.RunAsync(new(null, null, 0), _ => false, TestContext.Current.CancellationToken);

        var next = AutoUpdatePlanner.Next(Of(Begun()) with { Verification = result with { Attempts = 9, Elapsed = 2 * Limit } });

        Assert.Equal((null, ConditionReasons.NotVerified), (next.Target!.Verified, next.Blocked?.Reason));
        Assert.Empty(next.Target.KnownProblems);
    }

    [Fact]
    public void Update_AWorkerLacksTheRelease_DoesNotFinish()
    {
        var situation = Of(Begun(target => target with { CompletedAt = Now, Verified = 0 }));

        var next = AutoUpdatePlanner.Next(situation with { WorkersBehind = "w1 is not Ready" });

        Assert.Equal((null, ConditionReasons.WorkersBehind), (next.Target!.FinishedAt, next.Blocked?.Reason));
        Assert.NotNull(AutoUpdatePlanner.Next(situation).Target!.FinishedAt);
    }

    private static UpdatesStatus Begun(Func<UpdateTarget, UpdateTarget>? change = null) =>
        Situations.Begun(Situations.Next) is var status && change is null ? status : status with { Target = change!(status.Target!) };

    private static UpdateDecisionInput Of(UpdatesStatus status, ControlPlaneUpdateProgress? outcome = null) =>
        Situations.Of(Situations.ControlPlane(), status, outcome);
}

using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.StaticPods.Upgrades;
using Cpctl.Updates.Automatic;
using Cpctl.Updates.Tests.Releases;

namespace Cpctl.Updates.Tests.Automatic;

[Trait("Category", "Unit")]
public sealed class AutoUpdatePlannerTests
{
    private static readonly DateTimeOffset Now = Situations.Now;
    private static readonly UpdatesSpec Updates = Situations.Updates;
    private static readonly UpdateWindow Night = new() { Schedule = "0 2 * * *", Duration = "2h" };
    private static readonly FailedRelease Failed = new() { Name = "v1.30.3", Message = "revision 2 failed on cp1" };
    private static readonly UpdateTarget Running = new()
    {
        Name = "v1.30.2",
        Kubernetes = "v1.30.2",
        Etcd = "3.5.30",
        CompletedAt = Now.AddDays(-9),
        FinishedAt = Now.AddDays(-9),
    };

    [Fact]
    public void Next_NothingObjects_ChoosesTheRelease()
    {
        var next = Next(Situations.ControlPlane(Updates with { Windows = [Night] }), new() { Target = Running });

        Assert.Null(next.Blocked);
        Assert.Equal(
            ("v1.30.3", "v1.30.3", "3.5.30", Now, null),
            (next.Target!.Name, next.Target.Kubernetes, next.Target.Etcd, next.Target.SetAt, next.Target.CompletedAt)
        );
        Assert.Equivalent(Running, next.Previous);
    }

    public static TheoryData<string, string, ControlPlane> Obstacles =>
        new()
        {
            { ConditionReasons.UpdatesHeld, "spec.updates.hold", Situations.ControlPlane(Updates with { Hold = true }) },
            {
                ConditionReasons.ReleaseTooNew,
                "from 2026-01-31T02:30:00Z on",
                Situations.ControlPlane(Updates with { SoakDuration = "1440h" })
            },
            { ConditionReasons.UpdatesHeld, "the rollout is paused", Paused() },
            { ConditionReasons.NotUpgradeable, "there is a problem", Situations.ControlPlane(upgradeable: "False") },
            { ConditionReasons.NotUpgradeable, "has not judged the present spec yet", JustEdited() },
            { ConditionReasons.NoRecentBackup, "no verified backup yet", Situations.ControlPlane(backup: new BackupStatus()) },
            {
                ConditionReasons.NoRecentBackup,
                "more than a day ago",
                Situations.ControlPlane(backup: new BackupStatus { LastVerifiedAt = Now.AddHours(-25) })
            },
            {
                ConditionReasons.OutsideWindow,
                "the next window opens 2026-01-01T04:00:00Z",
                Situations.ControlPlane(Updates with { Windows = [Night with { Schedule = "0 4 * * *" }] })
            },
            {
                ConditionReasons.OutsideWindow,
                "the window closes 2026-01-01T02:40:00Z, and 3 nodes may need 15m",
                Situations.ControlPlane(Updates with { Windows = [Night with { Duration = "40m" }] })
            },
        };

    [Theory]
    [MemberData(nameof(Obstacles))]
    public void Next_Obstacle_WaitsAndSaysWhy(string reason, string named, ControlPlane controlPlane)
    {
        var next = Next(controlPlane);

        Assert.Equal((null, "v1.30.3", reason), (next.Target, next.Available?.Name, next.Blocked?.Reason));
        Assert.Contains(named, next.Blocked!.Message, StringComparison.Ordinal);
    }

    private static ControlPlane Paused()
    {
        var controlPlane = Situations.ControlPlane();
        controlPlane.Spec.Rollout.Paused = true;
        return controlPlane;
    }

    private static ControlPlane JustEdited()
    {
        var controlPlane = Situations.ControlPlane();
        controlPlane.Metadata.Generation = 2;
        controlPlane.Status!.Conditions[0].ObservedGeneration = 1;
        return controlPlane;
    }

    [Theory]
    [InlineData("3.5.31", "3.5.32", "3.5.32", "etcd@new")]
    [InlineData("3.5.31", "3.5.31", "3.5.31", "etcd@new")]
    [InlineData("3.5.31", "3.5.30", "3.5.31", "etcd@old")]
    [InlineData("3.5.31", "3.6.11", "3.5.31", "etcd@old")]
    [InlineData("3.5.29", "3.5.29", "3.5.30", null)]
    public void Next_ReleaseAfterAnother_NeverReturnsEtcdToAnOlderPatch(string present, string offered, string chosen, string? image)
    {
        var running = Running with { Etcd = present, Images = ["etcd@old", "kube-apiserver@old"] };
        var status = new UpdatesStatus { Target = running };
        var controlPlane = Situations.ControlPlane();
        var release = Situations.Next with { Etcd = offered, Images = ["etcd@new"] };

        var target = Next(controlPlane, status, null, release).Target!;

        Assert.Equal(("v1.30.3", chosen, image), (target.Kubernetes, target.Etcd, target.Images.SingleOrDefault()));
    }

    [Fact]
    public void Next_LaterVersionAskedForMeanwhileFailed_IsNoFailureOfTheRelease()
    {
        var status = new UpdatesStatus
        {
            Target = new()
            {
                Name = "v1.30.3",
                Kubernetes = "v1.30.3",
                Etcd = "3.5.30",
                SetAt = Now,
            },
        };
        var controlPlane = Situations.ControlPlane();
        controlPlane.Spec.Version = "v1.31.0";

        var next = Next(controlPlane, status, new ControlPlaneUpdateProgress { Failure = new("revision 3 failed on cp1") });

        Assert.Equal((status.Target, 0), (next.Target, next.Failed.Count));
    }

    [Fact]
    public void Next_SeveralObstacles_NamesAll()
    {
        var controlPlane = Situations.ControlPlane(Updates with { Hold = true }, new BackupStatus(), "False");
        controlPlane.Spec.Backup = null;

        var next = AutoUpdatePlanner.Next(
            Situations.Of(controlPlane) with
            {
                Objections = [new() { Message = "spec.images.apiServer: is an image of v1.30.2" }],
            }
        );

        Assert.Equal(
            "spec.updates.hold is true; spec.images.apiServer: is an image of v1.30.2; there is a problem; spec.backup is not set, and updates need a verified backup that is at most a day old",
            next.Blocked!.Message
        );
    }

    [Theory]
    [InlineData(1, "3.5.31", false, true)]
    [InlineData(2, "3.5.30", false, true)]
    [InlineData(2, "3.5.31", false, false)]
    [InlineData(2, "3.5.31", true, true)]
    public void Next_TwoNodes_BeginsNoRolloutThatWouldWaitForConsent(int nodes, string etcd, bool isAllowed, bool begins)
    {
        var controlPlane = Situations.ControlPlane();
        controlPlane.Spec.Rollout.AllowOutage = isAllowed;
        var situation = Situations.Of(controlPlane, null, null, TestPublisher.Release("v1.30.3", Now, etcd)) with { Nodes = nodes };

        Assert.Equal(begins, AutoUpdatePlanner.Next(situation).Target is not null);
    }

    [Fact]
    public void Next_AutomaticNone_OnlyNamesTheRelease()
    {
        var next = Next(Situations.ControlPlane(Updates with { Automatic = AutomaticUpdates.None }));

        Assert.Equal(("v1.30.3", null, null), (next.Available?.Name, next.Blocked, next.Target));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(-1, true)]
    [InlineData(null, false)]
    public void Next_ReleaseFailedBefore_IsTriedAgainWhenItsTimeHasCome(int? hours, bool isTried)
    {
        var failed = Failed with { RetryAt = Now + (hours * TimeSpan.FromHours(1)) };

        var next = Next(Situations.ControlPlane(), new() { Failed = [failed] });

        Assert.Equal((isTried, isTried ? 0 : 1), (next.Target is not null, next.Failed.Count));
    }

    [Fact]
    public void Next_IndexUnusable_BeginsNothing()
    {
        var situation = Situations.Of(Situations.ControlPlane()) with { Index = null, Release = null, IndexProblem = "it expired" };

        var next = AutoUpdatePlanner.Next(situation);

        Assert.Equal((null, null, ConditionReasons.IndexUnusable), (next.Target, next.Available, next.Blocked?.Reason));
    }

    public static TheoryData<string?, Release[]> Choices
    {
        get
        {
            var (old, next) = (TestPublisher.Release("v1.30.2", Now), Situations.Next);
            return new()
            {
                { null, [old] },
                { null, [TestPublisher.Release("v1.31.0", Now)] },
                { null, [TestPublisher.Release("v1.30.1", Now, "3.5.40")] },
                { null, [next with { Withdrawn = "it loses pods" }] },
                { null, [next with { Channels = ["fast"] }] },
                { null, [next with { From = ["v1.30.1"] }] },
                { "v1.30.3", [next with { From = ["v1.30.2"] }] },
                { "v1.30.4", [next, TestPublisher.Release("v1.30.4", Now), old] },
                { "v1.30.3", [next, TestPublisher.Release("v1.30.4", Now) with { Published = Now }] },
                { "v1.30.4", [TestPublisher.Release("v1.30.4", Now) with { Published = Now }] },
                { "etcd", [TestPublisher.Release("v1.30.2", Now, "3.5.31") with { Name = "etcd" }] },
                { null, [TestPublisher.Release("v1.30.2", Now, "3.6.11")] },
                { "v1.30.2", [old with { Cpctl = "0.2.0" }] },
                { null, [old with { Cpctl = "0.1.0" }] },
            };
        }
    }

    [Theory]
    [MemberData(nameof(Choices))]
    public void Choice_OfReleases_IsTheNewestPatchThatIsOldEnough(string? name, Release[] releases) =>
        Assert.Equal(name, ReleaseSelector.Of(TestPublisher.Index(Now, 1, releases), Situations.ControlPlane(), [], Now)?.Name);

    [Theory]
    [InlineData("v1.31.0 v1.31.4 v1.32.0", "", "v1.31.4")]
    [InlineData("v1.30.3 v1.31.4", "", "v1.30.3")]
    [InlineData("v1.30.3 v1.31.4", "v1.30.3", "v1.31.4")]
    [InlineData("v1.32.0 v2.31.0", "", null)]
    public void Choice_WithMinors_TakesPatchesFirstAndSkipsNoMinor(string offered, string failed, string? chosen)
    {
        var index = TestPublisher.Index(Now, 1, [.. offered.Split(' ').Select(version => TestPublisher.Release(version, Now))]);

        Assert.Equal(chosen, ReleaseSelector.Of(index, Situations.ControlPlane(Situations.Minors), [new() { Name = failed }], Now)?.Name);
    }

    [Theory]
    [InlineData("v1.30.3", null)]
    [InlineData("v1.31.0", ConditionReasons.KubeletsBehind)]
    public void Next_KubeletsAreBehind_OnlyTheNextMinorWaits(string version, string? reason)
    {
        var situation = Situations.Of(Situations.ControlPlane(Situations.Minors), null, null, TestPublisher.Release(version, Now));

        Assert.Equal(reason, AutoUpdatePlanner.Next(situation with { Kubelets = new() { Behind = ["w1"] } }).Blocked?.Reason);
    }

    [Theory]
    [InlineData(2, false, false, "v1.22 no longer serves it; 2 objects were written in it by helm")]
    [InlineData(0, true, true, "v1.22 no longer serves it; clients request it")]
    [InlineData(0, true, false, null)]
    [InlineData(0, false, true, null)]
    public void Obstacles_RemovedApi_CountsUnlessOnlyKubernetesMayUseIt(int objects, bool requested, bool isSuperseded, string? text)
    {
        var api = RemovedApiTable.Between(21, 22).First();
        var use = new RemovedApiUsage(api, objects, requested) { Writers = ["helm"], IsSuperseded = isSuperseded };

        var obstacle = UpdateBlockerFinder.Of(new UpgradePlan([], [], [use], [])).SingleOrDefault();

        Assert.Equal(text is null ? null : $"{api.ApiVersion} {api.Resource}: {text}", obstacle?.Message);
    }

    [Fact]
    public void Next_ReleaseWithCpctl_TakesItFromTheRepositoryOfTheRunningOne() =>
        Assert.Equal(
            "r.example:5000/cpctl:0.2.0@sha256:aa",
            Situations.Begun(Situations.Next with { Cpctl = "0.2.0", Images = ["cpctl@sha256:aa"] }).Target!.CpctlImage
        );

    [Fact]
    public void Next_SpecNamesALaterCpctl_ForgetsThatOfTheRelease()
    {
        var status = new UpdatesStatus { Target = Running with { CpctlImage = "r.example:5000/cpctl:0.0.9" } };

        Assert.Null(Next(Situations.ControlPlane(), status).Target!.CpctlImage);
    }

    [Fact]
    public void MissingSecurityFixes_AreThoseOfLaterPatchesOfAnyChannel()
    {
        var running = TestPublisher.Release("v1.30.2", Now) with { SecurityFixes = ["CVE-1"] };
        var fast = TestPublisher.Release("v1.30.3", Now) with { SecurityFixes = ["CVE-3", "CVE-2"], Channels = ["fast"] };
        var withdrawn = TestPublisher.Release("v1.30.4", Now) with { SecurityFixes = ["CVE-4"], Withdrawn = "no" };
        var index = TestPublisher.Index(Now, 1, running, fast, withdrawn);

        Assert.Equal(["CVE-2", "CVE-3"], ReleaseSelector.MissingSecurityFixes(index, Situations.ControlPlane()));
    }

    private static UpdatesStatus Next(
        ControlPlane controlPlane,
        UpdatesStatus? status = null,
        ControlPlaneUpdateProgress? outcome = null,
        params Release[] releases
    ) => AutoUpdatePlanner.Next(Situations.Of(controlPlane, status, outcome, releases));
}

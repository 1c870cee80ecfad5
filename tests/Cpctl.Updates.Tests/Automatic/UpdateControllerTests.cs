using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.KubeClient.Runtime;
using Cpctl.StaticPods.Caches;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rollouts;
using Cpctl.TestSupport;
using Cpctl.Updates.Automatic;
using Cpctl.Updates.Tests.Releases;
using Cpctl.Updates.Verification;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Updates.Tests.Automatic;

/// <summary>Updates with the controllers that carry them out, on two nodes whose agents are played here.</summary>
[Trait("Category", "Unit")]
public sealed class UpdateControllerTests
{
    private readonly TestPublisher _publisher = new();
    private readonly FakeCluster _cluster;
    private readonly List<Release> _releases = [];
    private long _sequence = 1;
    private int _verifications;
    private string _rehearsal = RehearsalPhases.Passed;

    public UpdateControllerTests() =>
        _cluster = new FakeCluster(
            TestSpecs.Spec() with
            {
                Backup = new BackupSpec
                {
                    Plaintext = true,
                    Destination = new BackupDestination { Directory = "/srv/backups" },
                },
                Updates = new UpdatesSpec { Source = "https://r.example/index.json", PublicKeys = [_publisher.PublicKey] },
            }
        );

    private UpdatesStatus Updates => _cluster.ControlPlane.Status!.Updates!;

    [Fact]
    public async Task Reconcile_NodeCannotPullAnImage_TriesTheReleaseAgainLater()
    {
        await SettleAsync(1);
        Publish("v1.20.3");
        await ReconcileAsync();
        await _cluster.ReconcileRevisionsAsync();
        _cluster.PutNode("cp1", target: 2, runs: 1, failed: 2);
        _cluster.EditNode("cp1", node => node.Status!.MissingImage = "r.example/etcd:1");

        await _cluster.ReconcileRolloutAsync();
        await ReconcileAsync();

        Assert.Equal(Updates.Failed.Single().At!.Value.AddDays(1), Updates.Failed[0].RetryAt);
    }

    [Fact]
    public async Task Reconcile_BadReleaseThenAGoodOne_GoesBackAndThenOn()
    {
        await SettleAsync(1);
        Publish("v1.20.3");
        await ReconcileAsync();

        Assert.Equal("v1.20.3", Updates.Target?.Name);
        Assert.Equal("v1.20.2", _cluster.ControlPlane.Spec.Version);
        await _cluster.ReconcileRevisionsAsync();
        Assert.Equal("v1.20.3", NodeSettings.Of(_cluster.Revisions()[^1]).Version);

        // The first node gives it up.
        _cluster.PutNode("cp1", target: 2, runs: 1, failed: 2);
        await _cluster.ReconcileRolloutAsync();
        Assert.IsType<RolloutStep.Stopped>(_cluster.Progress.Step);
        await ReconcileAsync();

        Assert.Equal(("v1.20.2", "v1.20.3"), (Updates.Target?.Name, Updates.Failed.Single().Name));
        Assert.Contains("kube-apiserver: exit code 1", Updates.Failed[0].Message, StringComparison.Ordinal);
        await _cluster.ReconcileRevisionsAsync();
        var (first, back) = (_cluster.Revisions()[0], _cluster.Revisions()[^1]);
        Assert.Equal((3, first.Content.Hash), (back.Number, back.Content.Hash));
        Assert.Equal(first.ComponentRevisions, back.ComponentRevisions);

        await SettleAsync(3);
        await ReconcileAsync();
        Assert.Equal(("v1.20.2", "ReleaseFailed"), (Updates.Target?.Name, Updates.Blocked?.Reason));
        Publish("v1.20.4");
        await ReconcileAsync();
        Assert.Equal("v1.20.4", Updates.Target?.Name);
        await _cluster.ReconcileRevisionsAsync();
        await ReconcileAsync();
        await SettleAsync(4);
        await ReconcileAsync();

        Assert.NotNull(Updates.Target!.FinishedAt);
        Assert.Equal("v1.20.4", _cluster.ControlPlane.Status!.Version);
        Assert.Equal(
            [
                EventReasons.UpdateFound,
                EventReasons.UpdateBegun,
                EventReasons.UpdateFailed,
                EventReasons.UpdateFound,
                EventReasons.UpdateBegun,
                EventReasons.UpdateInstalled,
            ],
            _cluster.Kubernetes.EventReasons.Where(reason => reason.StartsWith("Update", StringComparison.Ordinal))
        );
    }

    [Fact]
    public async Task Rollout_OfAnUpdate_TellsEachNodeOnlyAfterAVerification()
    {
        await SettleAsync(1);
        Publish("v1.20.3");
        await ReconcileAsync(looks: 2);
        await _cluster.ReconcileRevisionsAsync();

        Assert.Equal((1, 1), await TargetsAsync());
        await ReconcileAsync();
        Assert.Equal((2, 1), await TargetsAsync());
        _cluster.PutNode("cp1", target: 2, runs: 2);
        Assert.Equal((2, 1), await TargetsAsync());
        await ReconcileAsync();
        Assert.Equal((2, 2), await TargetsAsync());
        Assert.Equal(2, _verifications);

        async Task<(long, long)> TargetsAsync()
        {
            await _cluster.ReconcileRolloutAsync();
            return (_cluster.Node("cp1").Spec.TargetRevision, _cluster.Node("cp2").Spec.TargetRevision);
        }
    }

    [Fact]
    public async Task Reconcile_IndexOfAnotherKey_IsToldAndLookedAtAgainSoon()
    {
        await SettleAsync(1);
        Publish("v1.20.3");
        var other = new TestPublisher(2);

        await ReconcileAsync(other);
        await _cluster.ReconcileStatusAsync();

        Assert.Null(Updates.Target);
        Assert.Contains(_cluster.ControlPlane.Status!.Conditions, condition => condition is { Type: "UpdateAvailable", Status: "Unknown" });
        Assert.Contains("it is signed with key 2", _cluster.Condition("UpdateBlocked").Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Reconcile_UpdatesRemoved_NodesGetTheSpecsVersions()
    {
        await SettleAsync(1);
        Publish("v1.20.3");
        await ReconcileAsync();
        await _cluster.ReconcileRevisionsAsync();
        _cluster.SetSpec(_cluster.ControlPlane.Spec with { Updates = null });

        await ReconcileAsync();
        await _cluster.ReconcileRevisionsAsync();

        Assert.Null(_cluster.ControlPlane.Status!.Updates);
        Assert.Equal("v1.20.2", NodeSettings.Of(_cluster.Revisions()[^1]).Version);
    }

    [Theory]
    [InlineData(RehearsalPhases.Harmful, ConditionReasons.ApprovalNeeded, 1)]
    [InlineData(RehearsalPhases.Failed, ConditionReasons.Rehearsing, 0)]
    public async Task Reconcile_RehearsalDoesNotPass_MakesNoRevisionUntilApproved(string phase, string reason, int warnings)
    {
        await SettleAsync(1);
        _rehearsal = phase;
        Publish("v1.20.3");
        await ReconcileAsync();
        await _cluster.ReconcileRevisionsAsync();

        Assert.Single(_cluster.Revisions());
        Assert.Equal(reason, Updates.Blocked?.Reason);
        Assert.Contains("what it found (`cpctl upgrade approve`", Updates.Blocked!.Message, StringComparison.Ordinal);
        Assert.Equal(warnings, _cluster.Kubernetes.EventReasons.Count(one => one == EventReasons.UpgradeHeld));

        Approve("v1.20.3");
        await ReconcileAsync();
        Assert.Equal("v1.20.3", Updates.Target?.Name);
    }

    [Fact]
    public async Task Reconcile_HarmfulReleaseThenANewerOne_RehearsesAndInstallsThat()
    {
        await SettleAsync(1);
        _rehearsal = RehearsalPhases.Harmful;
        Publish("v1.20.3");
        await ReconcileAsync();

        _rehearsal = RehearsalPhases.Passed;
        Publish("v1.20.4");
        await ReconcileAsync();

        Assert.Equal(("v1.20.4", "v1.20.4"), (Updates.Target?.Name, _cluster.ControlPlane.Status!.Upgrade!.Rehearsal!.Version));
    }

    [Fact]
    public async Task Rollout_OfAnEditWhoseRehearsalFindsHarm_FailsTheWatchUntilApproved()
    {
        await SettleAsync(1);
        _rehearsal = RehearsalPhases.Harmful;
        var edited = _cluster.ControlPlane.Spec with
        {
            Version = "v1.20.3",
            Upgrade = new() { Rehearse = true },
        };
        await _cluster.ReviseAsync(edited);

        Assert.Equal((RolloutPhase.RollingOut, 1L), await StepAsync());
        Rehearse();
        Assert.Equal((RolloutPhase.Failed, 1L), await StepAsync());
        Assert.Contains(_cluster.ControlPlane.Status!.Conditions, one => one is { Type: "Stalled", Reason: "ApprovalNeeded" });
        Approve("v1.20.3");
        Assert.Equal(RolloutPhase.RollingOut, Phase());
        Assert.Equal((RolloutPhase.RollingOut, 2L), await StepAsync());

        async Task<(RolloutPhase, long)> StepAsync()
        {
            await _cluster.ReconcileRolloutAsync();
            await _cluster.ReconcileStatusAsync();
            return (Phase(), _cluster.Node("cp1").Spec.TargetRevision);
        }

        RolloutPhase Phase() =>
            RolloutReportBuilder.Of(_cluster.ControlPlane, [_cluster.Node("cp1"), _cluster.Node("cp2")], _cluster.Time.GetUtcNow()).Phase;
    }

    private static EtcdMemberStatus HealthyMember(int id) =>
        new()
        {
            Name = $"cp{id}",
            Id = $"{id}",
            Healthy = true,
        };

    private void Publish(string kubernetes) => _releases.Add(TestPublisher.Release(kubernetes, _cluster.Time.GetUtcNow()));

    /// <summary>Both nodes run a revision, and there is a backup of now.</summary>
    private async Task SettleAsync(long revision)
    {
        if (_cluster.Revisions().Count == 0)
            await _cluster.ReconcileRevisionsAsync();
        _cluster.PutNode("cp1", target: revision, runs: revision);
        _cluster.PutNode("cp2", target: revision, runs: revision);
        _cluster.EditControlPlane(stored =>
        {
            stored.Status ??= new();
            stored.Status.Backup = new BackupStatus { LastVerifiedAt = _cluster.Time.GetUtcNow() };
            stored.Status.Etcd = new EtcdClusterStatus { Members = [HealthyMember(1), HealthyMember(2)] };
        });
        await _cluster.ReconcileRolloutAsync();
        await _cluster.ReconcileStatusAsync();
    }

    /// <summary>Reconciles once with a new controller, which knows only what the status says.</summary>
    private async Task ReconcileAsync(TestPublisher? publisher = null, int looks = 5)
    {
        var index = (publisher ?? _publisher).Sign(TestPublisher.Index(_cluster.Time.GetUtcNow(), _sequence++, [.. _releases]));
        var sources = new UpdateControllerDependencies(
            (_, _) => Task.FromResult(index),
            (target, cancellationToken) => UpdateControllerDependencies.PlanAsync(_cluster.Kubernetes, target, cancellationToken),
            _ =>
            {
                _verifications++;
                return Task.FromResult<IReadOnlyList<CheckResult>>([]);
            }
        );
        for (var check = 0; check < looks; check++)
        {
            await _cluster.WithAsync(caches => LookAsync(caches, sources));
            Rehearse();
        }
    }

    /// <summary>Plays the agent that rehearses the version which the operator holds.</summary>
    private void Rehearse()
    {
        var (stored, effective) = (_cluster.ControlPlane, EffectiveSpec.Of(_cluster.ControlPlane));
        if (RehearsalHold.HeldVersion(effective) is not { } version)
            return;
        var result = new RehearsalStatus
        {
            Version = version,
            SpecHash = RehearsalHold.Hash(RehearsalHold.Candidate(effective, version)),
            Phase = _rehearsal,
            StartedAt = _cluster.Time.GetUtcNow(),
            Message = "what it found",
        };
        stored.Status!.Upgrade = new() { Rehearsal = result };
        _cluster.Kubernetes.Put(ResourceTypes.ControlPlanes, stored);
    }

    private void Approve(string version)
    {
        var stored = _cluster.ControlPlane;
        var approval = RehearsalHold.Approval(RehearsalHold.Candidate(EffectiveSpec.Of(stored), version));
        var annotations = new Dictionary<string, string>(StringComparer.Ordinal) { [RehearsalHold.ApprovalAnnotation] = approval };
        _cluster.Kubernetes.Put(ResourceTypes.ControlPlanes, stored with { Metadata = stored.Metadata with { Annotations = annotations } });
    }

    private async Task LookAsync(ClusterCaches caches, UpdateControllerDependencies sources)
    {
        using var controller = new UpdateController(
            _cluster.Kubernetes.For(UpdateController.Declaration),
            new EventRecorder(_cluster.Kubernetes, "cpctl-operator", "cp1", _cluster.Time, NullLogger.Instance),
            new(caches.ControlPlanes, caches.Nodes, caches.KubeNodes, caches.Pools, caches.RevisionSecrets, caches.Revisions),
            _cluster.Progress,
            sources,
            _cluster.Time,
            NullLogger<UpdateController>.Instance
        );
        var verified = _verifications;
        await controller.ReconcileAsync(TestContext.Current.CancellationToken);
        if (_verifications > verified)
            await controller.ReconcileAsync(TestContext.Current.CancellationToken);
    }
}

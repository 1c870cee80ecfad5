using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.TestSupport;

namespace Cpctl.Cluster.Tests.Status;

/// <summary>What the status says between an edit of the spec and its revision.</summary>
[Trait("Category", "Unit")]
public sealed class ObservedGenerationTests : IAsyncLifetime
{
    private readonly FakeCluster _cluster = new(TestSpecs.Spec());

    private Condition Progressing => _cluster.Condition(ConditionTypes.Progressing);

    public async ValueTask InitializeAsync() => await _cluster.WellAsync();

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task Reconcile_AnEdit_IsObservedOnlyWithItsRevisionAndNothingIsComplete()
    {
        await _cluster.ReconcileStatusAsync();
        _cluster.SetSpec(StatusSteps.Changed("2h"));
        await _cluster.ReconcileStatusAsync();

        Assert.Equal(1, _cluster.ControlPlane.Status!.ObservedGeneration);
        Assert.Equal(("True", "RevisionPending"), (Progressing.Status, Progressing.Reason));
        Assert.Equal("False", _cluster.Condition(ConditionTypes.Upgradeable).Status);
        Assert.All(_cluster.ControlPlane.Status.Conditions, condition => Assert.Equal(2, condition.ObservedGeneration));

        // The revision exists, but the rollout has not seen it yet.
        await _cluster.ReconcileRevisionsAsync();
        await _cluster.ReconcileStatusAsync();

        Assert.Equal((2, 2), (_cluster.ControlPlane.Status!.ObservedGeneration, _cluster.ControlPlane.Status.LatestRevision));
        Assert.Equal(("True", "RollingOut"), (Progressing.Status, Progressing.Reason));
    }

    [Fact]
    public async Task Reconcile_AnEditWithoutEffectOnNodes_IsObservedAtOnce()
    {
        _cluster.SetSpec(_cluster.ControlPlane.Spec with { Rollout = new RolloutSpec { Paused = true } });
        await _cluster.ReconcileStatusAsync();

        Assert.Equal(2, _cluster.ControlPlane.Status!.ObservedGeneration);
        Assert.Equal("AsExpected", Progressing.Reason);
    }

    [Fact]
    public async Task Reconcile_NewestRevisionIsDeletedWithAnEdit_NeverSaysAsExpected()
    {
        _cluster.SetSpec(StatusSteps.Changed("2h"));
        await _cluster.ReconcileRevisionsAsync();
        _cluster.PutNode("cp1", target: 2, runs: 2);
        _cluster.PutNode("cp2", target: 2, runs: 2);
        await _cluster.ReconcileStatusAsync();
        Assert.Equal("AsExpected", Progressing.Reason);

        await _cluster.DeleteRevisionsAsync(2);
        _cluster.SetSpec(StatusSteps.Changed("3h"));
        await _cluster.ReconcileStatusAsync();

        Assert.Equal((2, 2), (_cluster.ControlPlane.Status!.ObservedGeneration, _cluster.ControlPlane.Status.LatestRevision));
        Assert.Equal(("True", "RevisionPending"), (Progressing.Status, Progressing.Reason));
    }

    [Fact]
    public async Task Reconcile_SpecBreaksARule_IsObservedAndSaysWhich()
    {
        var spec = TestSpecs.Spec();
        spec.Networking = new NetworkingSpec { DnsDomain = "other.local" };
        await _cluster.ReconcileStatusAsync();
        _cluster.SetSpec(spec);
        await _cluster.ReconcileStatusAsync();

        Assert.Equal((2, 1), (_cluster.ControlPlane.Status!.ObservedGeneration, _cluster.ControlPlane.Status.ProvenGeneration));
        Assert.Equal(("False", "SpecInvalid"), (Progressing.Status, Progressing.Reason));
        var valid = _cluster.Condition(ConditionTypes.SpecValid);
        Assert.Equal(("False", "Invalid"), (valid.Status, valid.Reason));
        Assert.Contains("spec.networking.dnsDomain", valid.Message, StringComparison.Ordinal);
        Assert.Equal("SpecInvalid", _cluster.Condition(ConditionTypes.Upgradeable).Reason);
    }

    [Fact]
    public async Task Reconcile_ATrialWaitsForItsVerification_ProgressingSaysWhy()
    {
        await _cluster.ReconcileStatusAsync();
        _cluster.SetSpec(StatusSteps.Changed("2h"));
        var stored = _cluster.ControlPlane;
        stored.Status!.Upgrade = new()
        {
            Trial = new()
            {
                Version = "v1.21.0",
                From = "v1.20.2",
                Phase = TrialPhases.RollingOut,
                Message = "a webhook is down",
            },
        };
        _cluster.Kubernetes.Put(ResourceTypes.ControlPlanes, stored);
        await _cluster.ReconcileStatusAsync();

        Assert.Equal(
            "generation 2 of the spec has no revision yet: the trial of v1.21.0 waits to start until `verify` has run (a webhook is down)",
            Progressing.Message
        );
    }

    [Fact]
    public async Task Reconcile_BetweenTwoRenewals_ComesBackWhenTheNextIsDue()
    {
        await _cluster.ReconcileStatusAsync();
        await _cluster.ReconcileStatusAsync();
        _cluster.Time.Advance(TimeSpan.FromSeconds(7));
        await _cluster.ReconcileStatusAsync();

        Assert.Equal(TimeSpan.FromSeconds(3), _cluster.StatusRequeue);
    }
}

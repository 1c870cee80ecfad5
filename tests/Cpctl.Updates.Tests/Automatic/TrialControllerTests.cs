using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.KubeClient.Runtime;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Validation;
using Cpctl.TestSupport;
using Cpctl.Updates.Automatic;
using Cpctl.Updates.Verification;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Updates.Tests.Automatic;

/// <summary>Trials with the controllers that carry them out. Every step gets a new operator, which knows only what is stored.</summary>
[Trait("Category", "Unit")]
public sealed class TrialControllerTests
{
    private const string Old = "v1.33.4";
    private const string New = "v1.34.3";

    private static readonly string[] Names = ["cp1", "cp2"];

    private readonly FakeCluster _cluster = new(Spec(Old));

    private UpgradeTrialStatus Trial => _cluster.ControlPlane.Status!.Upgrade!.Trial!;

    private Revision Latest => _cluster.Revisions()[^1];

    [Fact]
    public async Task TrialUndoTrialCommit_GoThroughTheRollout()
    {
        await BeginAsync();
        var first = _cluster.Revisions()[0];
        Assert.Equal((TrialPhases.Running, Old, "1.33"), (Trial.Phase, Trial.From, NodeSettings.Of(Latest).EmulatedVersion));
        Assert.Equal([ComponentNames.ApiServer, ComponentNames.ControllerManager, ComponentNames.Scheduler], Emulating());
        Assert.Equal(Emulating(), Latest.Changed.Where(component => component != ComponentNames.Settings));
        var stale = UpgradeTrialAnnotation.Of(UpgradeTrialAnnotation.Commit, Trial);

        _cluster.SetSpec(Spec(Old));
        await SettleAsync();
        Assert.Equal((TrialPhases.Undone, first.Content.Hash), (Trial.Phase, Latest.Content.Hash));

        _cluster.Time.Advance(TimeSpan.FromSeconds(1));
        Request(stale);
        _cluster.SetSpec(Spec(New));
        await SettleAsync();
        Assert.Equal(TrialPhases.Running, Trial.Phase);

        Request(UpgradeTrialAnnotation.Of(UpgradeTrialAnnotation.Commit, Trial));
        await SettleAsync();
        Assert.Equal((TrialPhases.Committed, New), (Trial.Phase, NodeSettings.Of(Latest).Version));
        Assert.Empty(Emulating());
        Assert.All(Names, name => Assert.Equal(Latest.Number, _cluster.Node(name).Status!.LastGoodRevision));

        Assert.Contains(await ProblemsAsync(Spec(Old)), problem => problem.Remedy == TrialRule.WayBack);
    }

    [Fact]
    public async Task StatusAndSettingAreLost_TheTrialGoesOnWithoutAnEnd()
    {
        await BeginAsync();
        var number = Latest.Number;
        _cluster.Kubernetes.Put(ResourceTypes.ControlPlanes, _cluster.ControlPlane with { Status = null });
        _cluster.SetSpec(TestSpecs.Spec(New));

        await SettleAsync();

        Assert.Equal((TrialPhases.Running, Old, number), (Trial.Phase, Trial.From, Latest.Number));
        Assert.Null(Trial.EndsAt);
    }

    [Fact]
    public async Task UndoWhileTheSpecKeepsTheVersion_StaysUndone()
    {
        await BeginAsync();

        Request(UpgradeTrialAnnotation.Of(UpgradeTrialAnnotation.Undo, Trial));
        await SettleAsync();
        _cluster.SetSpec(Spec(New));
        await SettleAsync();

        Assert.Equal((TrialPhases.Undone, _cluster.Revisions()[0].Content.Hash), (Trial.Phase, Latest.Content.Hash));
        Assert.Equal(1, _cluster.Kubernetes.EventReasons.Count(one => one == EventReasons.TrialUndone));
    }

    [Theory]
    [InlineData("v1.34.4", null, null, null)]
    [InlineData("v1.35.0", null, null, "spec.version")]
    [InlineData(New, "emulated_version", null, "spec.scheduler.extraArgs.emulated_version")]
    [InlineData(New, null, "r.example/cpctl:0.2.0", "spec.images.cpctl")] // it knows no trials
    [InlineData(New, null, "r.example/cpctl:0.3.0-5f1e", null)]
    public async Task EditInATrial_IsRefusedIfItEndangersTheUndo(string version, string? flag, string? cpctl, string? refused)
    {
        await BeginAsync();
        var spec = Spec(version);
        if (flag is not null)
            spec.Scheduler.ExtraArgs = new Dictionary<string, string>(StringComparer.Ordinal) { [flag] = "1.34" };
        if (cpctl is not null)
            spec.Images = new() { Cpctl = cpctl };

        Assert.Equal(refused, (await ProblemsAsync(spec)).Select(problem => problem.Path).SingleOrDefault());
    }

    [Fact]
    public async Task AgentOfAnEarlierRelease_GetsNoTrial()
    {
        await _cluster.ReconcileRevisionsAsync();
        _cluster.PutNode("cp1", target: 1, runs: 1, capabilities: []);

        Assert.Contains("earlier cpctl", Assert.Single(await ProblemsAsync(Spec(New))).Why, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("v1.30.2", "v1.31.0", 1)]
    [InlineData("v1.30.2", "v1.30.3", 0)]
    [InlineData("v1.31.2", "v1.32.0", 0)]
    public void Trial_NeedsAReleaseThatEmulates(string running, string wanted, int problems) =>
        Assert.Equal(problems, SpecRules.Check(Spec(wanted), [Spec(running)], []).Count);

    private static ControlPlaneSpec Spec(string version) => TestSpecs.Spec(version) with { Upgrade = new() { Trial = new() } };

    private IEnumerable<string> Emulating() =>
        Latest
            .Content.Files.Where(file => file.Text.Contains("--emulated-version=1.33", StringComparison.Ordinal))
            .Where(file => file.Text.Contains($"/{file.Component}:{New}", StringComparison.Ordinal))
            .Select(file => file.Component)
            .Order(StringComparer.Ordinal);

    private void Request(string value) =>
        _cluster.EditControlPlane(stored =>
            stored.Metadata.Annotations = new Dictionary<string, string> { [UpgradeTrialAnnotation.Annotation] = value }
        );

    private async Task<IReadOnlyList<ConfigProblem>> ProblemsAsync(ControlPlaneSpec spec)
    {
        IReadOnlyList<ConfigProblem> problems = [];
        _cluster.SetSpec(spec);
        await _cluster.WithAsync(caches =>
        {
            problems = SpecRules.CheckInCluster(EffectiveSpec.Of(_cluster.ControlPlane).Spec, caches.ForSpec);
            return Task.CompletedTask;
        });
        return problems;
    }

    private async Task BeginAsync()
    {
        await _cluster.ReconcileRevisionsAsync();
        foreach (var name in Names)
            _cluster.PutNode(name, target: 1, runs: 1);
        _cluster.SetSpec(Spec(New));
        await SettleAsync();
    }

    /// <summary>Runs the controllers until nothing changes any more. The agents apply what they are told.</summary>
    private async Task SettleAsync()
    {
        for (var round = 0; round < 6; round++)
        {
            await _cluster.ReconcileRevisionsAsync();
            await _cluster.ReconcileRolloutAsync();
            foreach (var name in Names)
                _cluster.PutNode(name, _cluster.Node(name).Spec.TargetRevision, runs: _cluster.Node(name).Spec.TargetRevision);
            await _cluster.WithAsync(async caches =>
            {
                using var controller = new TrialController(
                    _cluster.Kubernetes.For(TrialController.Declaration),
                    new EventRecorder(_cluster.Kubernetes, "cpctl-operator", "cp1", _cluster.Time, NullLogger.Instance),
                    caches.ForSpec,
                    _ => Task.FromResult<IReadOnlyList<CheckResult>>([]),
                    _cluster.Time,
                    NullLogger<TrialController>.Instance
                );

                // The first reconcile may only verify the cluster; the second judges the result.
                await controller.ReconcileAsync(TestContext.Current.CancellationToken);
                await controller.ReconcileAsync(TestContext.Current.CancellationToken);
            });
        }
    }
}

using System.Text.Json.Nodes;
using Cpctl.Agent.ClusterApi;
using Cpctl.Agent.State;
using Cpctl.Agent.Worker;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rendering;
using Cpctl.TestSupport;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Agent.Tests.MainLoop;

/// <summary>A worker renders its own few files from the control plane's settings.</summary>
[Trait("Category", "Unit")]
public sealed class WorkerSimulationTests : IDisposable
{
    private readonly DirectoryInfo _root = TemporaryFolder.Create();
    private readonly AgentStateStore _memory;
    private readonly StagedRevisionStore _staged;
    private readonly WorkerAgentClusterClient _api;
    private readonly FakeKubernetes _kubernetes = new();

    public WorkerSimulationTests()
    {
        var paths = new NodePaths(_root.FullName);
        _memory = new AgentStateStore(paths);
        _staged = new StagedRevisionStore(paths, TestSpecs.Node);
        _api = new WorkerAgentClusterClient(
            _kubernetes,
            TestSpecs.Node,
            _staged,
            _memory,
            () => AgentCapabilities.All,
            new WakeupSignal(TimeProvider.System),
            TimeProvider.System,
            NullLogger.Instance
        );
    }

    [Theory]
    [InlineData("v1.20.2")] // the same files
    [InlineData("v1.28.4")] // not every control-plane node runs it yet
    public async Task Follow_ControlPlaneStillRunsTheSameRelease_MakesNoRevision(string wanted)
    {
        await StageFirstAsync();

        _api.Follow(ControlPlane(wanted, running: "v1.20.2"));

        Assert.Equal(1, _api.Node!.Spec.TargetRevision);
    }

    [Fact]
    public async Task Follow_ReleaseThatTheControlPlaneRuns_IsTheNextRevision()
    {
        await StageFirstAsync();

        _api.Follow(ControlPlane("v1.28.4", running: "v1.28.4"));

        Assert.Equal(2, _api.Node!.Spec.TargetRevision);
        Assert.Equal(2, (await _api.GetRevisionAsync(2, TestContext.Current.CancellationToken)).Number);
    }

    [Theory]
    [InlineData("registry.example/cpctl:2", "registry.example/cpctl:2")]
    [InlineData(null, "registry.example/cpctl:1")]
    public async Task Follow_SpecNamesNoImageOfCpctl_IsTheOneOfTheControlPlaneElseItsOwn(string? told, string expected)
    {
        await StageFirstAsync();
        var replaced = WithoutImage(told);
        replaced.Spec.Kubelet = new KubeletSpec { Configuration = new JsonObject { ["maxPods"] = 50 } };

        _api.Follow(replaced);

        Assert.Equal(expected, Images.OfAgent(await _api.GetRevisionAsync(2, TestContext.Current.CancellationToken)));
    }

    [Fact]
    public async Task Follow_NewWorkerWhileNobodyTellsTheImage_WaitsUntilOneDoes()
    {
        _api.Follow(WithoutImage(told: null));
        Assert.Null(_api.Node);

        _api.Follow(WithoutImage("registry.example/cpctl:2"));
        Assert.Equal("registry.example/cpctl:2", Images.OfAgent(await _api.GetRevisionAsync(1, TestContext.Current.CancellationToken)));
    }

    [Theory]
    [InlineData(4, 1)]
    [InlineData(5, 2)]
    [InlineData(null, 2)]
    public async Task Follow_SettingsThatNoControlPlaneNodeHasProven_Waits(int? proven, int revision)
    {
        await StageFirstAsync();
        var changed = ControlPlane("v1.20.2", running: "v1.20.2");
        changed.Metadata.Generation = 5;
        changed.Spec.Kubelet = new KubeletSpec { Configuration = new JsonObject { ["maxPods"] = 50 } };
        changed.Status!.ProvenGeneration = proven;

        _api.Follow(changed);

        Assert.Equal(revision, _api.Node!.Spec.TargetRevision);
    }

    [Fact]
    public async Task PatchStatusAsync_AnswerWithSettingsOfThePool_GivesTheKubeletThese()
    {
        Assign(new ControlPlaneNodeSpec { Role = NodeRoles.Worker, PoolKubelet = """{"maxPods":50}""" });
        await StageFirstAsync();

        await _api.PatchStatusAsync(new JsonObject { ["status"] = new JsonObject() }, TestContext.Current.CancellationToken);
        _api.Follow(ControlPlane("v1.20.2", running: "v1.20.2"));

        var revision = await _api.GetRevisionAsync(2, TestContext.Current.CancellationToken);
        _staged.Stage(revision, 6444, previous: 1);
        Assert.Contains(
            "maxPods: 50",
            revision.Content.Files.Single(file => file.Path.EndsWith("/config.yaml", StringComparison.Ordinal)).Text,
            StringComparison.Ordinal
        );
        Assert.Equal(PoolKubelet.IdOf("""{"maxPods":50}"""), _staged.TryLoad(2)!.PoolKubeletId);
    }

    [Fact]
    public async Task Follow_OperatorGivesTurns_KeepsItsSettingsUntilOthersAreAssigned()
    {
        await StageFirstAsync();
        var changed = ControlPlane("v1.20.2", running: "v1.20.2");
        changed.Spec.Kubelet = new KubeletSpec { Configuration = new JsonObject { ["maxPods"] = 50 } };
        changed.Spec.Images.Cpctl = "registry.example/cpctl:2";
        changed.Status!.Conditions = [new Condition { Type = "RolloutsComplete" }];
        _api.Follow(changed);
        Assert.Equal(1, _api.Node!.Spec.TargetRevision);

        var settings = WorkerSettings.Write(changed.Spec, "");
        await ReportAsync(new ControlPlaneNodeSpec { WorkerSettings = settings });
        _api.Follow(changed);

        var expected = RevisionRenderer.RenderWorker(changed.Spec, new(TestSpecs.Node.ClusterId, TestSpecs.Node.Endpoint, ""));
        Assert.Equal(expected.Hash, (await _api.GetRevisionAsync(2, TestContext.Current.CancellationToken)).Content.Hash);
        var status = await ReportAsync(new ControlPlaneNodeSpec { WorkerSettings = settings });
        Assert.Equal(WorkerSettings.IdOf(settings), status.PendingWorkerSettingsId);
        Assert.Equal(WorkerSettings.IdOf(WorkerSettings.Write(ControlPlane("v1.20.2", null).Spec, "")), status.WorkerSettingsId);
    }

    [Fact]
    public async Task PatchStatusAsync_ObjectFromABackup_KeepsThePoolSettingsThatItRuns()
    {
        _memory.Update(state => state with { PoolKubelet = """{"maxPods":60}""" });

        await ReportAsync(new ControlPlaneNodeSpec { PoolKubelet = """{"maxPods":50}""" }, PoolKubelet.RestoredAnnotation);

        Assert.Equal("""{"maxPods":60}""", _memory.State.PoolKubelet);
    }

    /// <summary>Before it has heard of its pool, it would take the pool's registries away.</summary>
    [Fact]
    public async Task Registries_OfClusterAndPool_AreKnownWithTheFirstAnswer()
    {
        var controlPlane = ControlPlane("v1.20.2", running: null);
        controlPlane.Metadata.Name = "cluster";
        controlPlane.Spec.Registries = [new RegistrySpec { Host = "a.example.org" }, new RegistrySpec { Host = "b.example.org" }];
        _kubernetes.Put(ResourceTypes.ControlPlanes, controlPlane);
        Assign(new ControlPlaneNodeSpec { PoolRegistries = """[{"host":"b.example.org","mirrors":["http://10.0.0.9"]}]""" });
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var running = _api.RunAsync(stop.Token);
        while (_api.ControlPlane is null)
            await Task.Delay(10, stop.Token);
        Assert.Null(_api.Registries);

        await _api.PatchStatusAsync(new JsonObject { ["status"] = new JsonObject() }, stop.Token);

        Assert.Equal(
            ["a.example.org:0", "b.example.org:1"],
            _api.Registries!.Merge().Select(registry => $"{registry.Host}:{registry.Mirrors.Count}")
        );
        await stop.CancelAsync();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    [Fact]
    public async Task GetRevisionAsync_OneThatWasNeverMade_Throws() =>
        await Assert.ThrowsAsync<InvalidDataException>(() => _api.GetRevisionAsync(9, TestContext.Current.CancellationToken));

    public void Dispose() => _root.Delete(recursive: true);

    private void Assign(ControlPlaneNodeSpec assigned, string[]? annotations = null)
    {
        var metadata = new ObjectMeta { Name = TestSpecs.Node.Name, Annotations = annotations?.ToDictionary(key => key, _ => "true") };
        _kubernetes.Put(ResourceTypes.ControlPlaneNodes, new ControlPlaneNode { Metadata = metadata, Spec = assigned });
    }

    private async Task<ControlPlaneNodeStatus> ReportAsync(ControlPlaneNodeSpec assigned, params string[] annotations)
    {
        Assign(assigned, annotations);
        var patch = new JsonObject { ["status"] = new JsonObject { ["lastGoodRevision"] = 1L } };
        await _api.PatchStatusAsync(patch, TestContext.Current.CancellationToken);
        return _kubernetes.Get(ResourceTypes.ControlPlaneNodes, null, TestSpecs.Node.Name).Status!;
    }

    private async Task StageFirstAsync()
    {
        _api.Follow(ControlPlane("v1.20.2", running: null));
        Assert.Equal(1, _api.Node!.Spec.TargetRevision);
        _staged.Stage(await _api.GetRevisionAsync(1, TestContext.Current.CancellationToken), 6444, previous: null);
        _memory.Update(state => state with { Desired = 1 });
    }

    /// <summary>Builds a ControlPlane whose spec names no image of cpctl, as after it was replaced from a file.</summary>
    private static ControlPlane WithoutImage(string? told)
    {
        var replaced = ControlPlane("v1.20.2", running: "v1.20.2");
        replaced.Spec.Images = new ImagesSpec();
        replaced.Status!.CpctlImage = told;
        return replaced;
    }

    private static ControlPlane ControlPlane(string version, string? running) =>
        new()
        {
            Spec = TestSpecs.Spec(version) with { Images = new ImagesSpec { Cpctl = "registry.example/cpctl:1" } },
            Status = new ControlPlaneStatus { Version = running },
        };
}

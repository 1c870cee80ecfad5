using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Manifests;
using Cpctl.StaticPods.Rollouts;
using Cpctl.TestSupport;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Cluster.Tests.Manifests;

[Trait("Category", "Unit")]
public sealed class ManifestsControllerTests
{
    private readonly FakeCluster _cluster = new(TestSpecs.Spec());
    private readonly FakeObjects _objects = new();

    public ManifestsControllerTests()
    {
        _cluster.Progress.Waves.Publish(BatchRolloutControllerKind.Nodes, []);
        _cluster.Progress.Waves.Publish(BatchRolloutControllerKind.AddOns, []);
    }

    [Fact]
    public async Task Reconcile_ConfigMapChangesDuringAPause_IsReportedAndAppliedAfterwards()
    {
        Assert.Equal((BatchRolloutSummary.Complete, 1), await ReconcileAsync("old", isPaused: false));
        Assert.Equal((BatchRolloutSummary.Paused, 0), await ReconcileAsync("new", isPaused: true));
        Assert.Equal((BatchRolloutSummary.Complete, 2), await ReconcileAsync("new", isPaused: false));
    }

    [Fact]
    public async Task Reconcile_FirstInstall_WaitsUntilTheNodeHasCommittedItsRevision()
    {
        _cluster.PutNode("cp1", target: 1);
        Assert.Equal((BatchRolloutSummary.RollingOut, 0), await ReconcileAsync("a", isPaused: false));
        _cluster.PutNode("cp1", target: 1, runs: 1);
        Assert.Equal((BatchRolloutSummary.Complete, 1), await ReconcileAsync("a", isPaused: false));
    }

    private async Task<(string Phase, int Writes)> ReconcileAsync(string name, bool isPaused)
    {
        var (api, spec) = (_cluster.Kubernetes, TestSpecs.Spec() with { Manifests = [new() { Name = "net", ConfigMap = "net" }] });
        spec.Rollout.Paused = isPaused;
        api.Put(ResourceTypes.ControlPlanes, _cluster.ControlPlane with { Spec = spec });
        var status = new ControlPlaneStatus { Conditions = [Waves.SpecValid(_cluster.ControlPlane.Metadata.Generation)] };
        api.Put(ResourceTypes.ControlPlanes, _cluster.ControlPlane with { Status = status });
        var files = new Dictionary<string, string> { ["a.yaml"] = $"apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {name}\n" };
        api.Put(
            ResourceTypes.ConfigMaps,
            new ConfigMap
            {
                Metadata = new() { Name = "net", Namespace = "cpctl-system" },
                Data = files,
            }
        );
        _objects.Writes.Clear();
        await _cluster.WithAsync(async caches =>
        {
            using var controller = new ManifestsController(
                api.For(ManifestsController.Declaration),
                new(caches.ControlPlanes, caches.Nodes, caches.KubeNodes, caches.ConfigMaps, caches.OtherSecrets),
                work => work(_objects),
                (_, _) => Task.FromResult<IReadOnlyList<LoadedManifestSet>>([]),
                _cluster.Progress.Waves,
                _cluster.Time,
                NullLogger<ManifestsController>.Instance
            );
            await controller.ReconcileAsync(TestContext.Current.CancellationToken);
        });
        return (Assert.Single(_cluster.Progress.Waves.Lines!).Phase, _objects.Writes.Count);
    }
}

using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes.Runtime;
using Cpctl.Cluster.Nodes;
using Cpctl.StaticPods.Tests.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.StaticPods.Tests.Cluster.Nodes;

[Trait("Category", "Unit")]
public sealed class NodeRemovalControllerTests
{
    private readonly FakeCluster _cluster = new(new ControlPlaneSpec());

    [Fact]
    public async Task Run_AWorkerAskedToLeaveBeforeTheStart_DeletesItsNodeAndThenItsObject()
    {
        var api = _cluster.Kubernetes;
        _cluster.PutNode("w1", target: 0, role: NodeRoles.Worker);
        var worker = _cluster.Node("w1");
        api.Put(ResourceTypes.ControlPlaneNodes, worker with { Spec = worker.Spec with { Leave = true } });
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        stop.CancelAfter(TimeSpan.FromMinutes(1));

        // The Event that reports the removal is the last write.
        api.Created = _ => stop.CancelAsync();

        await _cluster.WithAsync(async caches =>
        {
            using var controller = new NodeRemovalController(
                api.For(NodeRemovalController.Declaration),
                new EventRecorder(api, "cpctl-operator", "cp1", _cluster.Time, NullLogger.Instance),
                new(caches.ControlPlanes, caches.Nodes, caches.KubeNodes),
                (_, _) => Task.FromResult(_cluster.Etcd),
                () => throw new InvalidOperationException("A worker's removal needs no signers."),
                _cluster.Time,
                NullLogger<NodeRemovalController>.Instance
            );
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => controller.RunAsync(stop.Token));
        });

        Assert.Equal(["delete /api/v1/nodes/w1", $"delete {ResourceTypes.ControlPlaneNodes.Path(null, "w1")}"], api.Writes.Take(2));
        Assert.Equal(["NodeRemoved"], api.EventReasons);
    }
}

using System.Net;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Nodes;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.Pki.Joining;
using Cpctl.StaticPods.Caches;
using Cpctl.TestSupport;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Cluster.Tests.Nodes;

[Trait("Category", "Unit")]
public sealed class NodeRemovalControllerTests
{
    private readonly FakeCluster _cluster = new(new ControlPlaneSpec());

    /// <summary>The object goes last, because it keeps another machine from joining under the name.</summary>
    [Theory]
    [InlineData(true, "nodes pods controlplanenodes")]
    [InlineData(false, "nodes controlplanenodes")]
    public async Task Run_AWorkerAskedToLeaveBeforeTheStart_DeletesItsNodeItsPodsAndThenItsObject(bool mayDeletePods, string deleted)
    {
        var api = _cluster.Kubernetes;
        api.Put(
            ResourceTypes.Pods,
            new Pod
            {
                Metadata = new ObjectMeta { Name = "web", Namespace = "shop" },
                Spec = new PodSpec { NodeName = "w1" },
            }
        );
        api.Refuse = (verb, path) =>
            !mayDeletePods && verb == "delete" && path.Contains("/pods/", StringComparison.Ordinal)
                ? new KubernetesApiException(HttpStatusCode.Forbidden, "Forbidden", "the role of an earlier release lacks this")
                : null;
        _cluster.PutNode("w1", target: 0, role: NodeRoles.Worker);
        var worker = _cluster.Node("w1");
        api.Put(ResourceTypes.ControlPlaneNodes, worker with { Spec = worker.Spec with { Leave = true } });
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        stop.CancelAfter(TimeSpan.FromMinutes(1));

        // The Event that reports the removal is the last write.
        api.Created = _ => stop.CancelAsync();

        await _cluster.WithAsync(async caches =>
        {
            using var controller = Controller(caches);
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => controller.RunAsync(stop.Token));
        });

        var deletions = api.Writes.Where(write => write.StartsWith("delete ", StringComparison.Ordinal));
        Assert.Equal(deleted.Split(' '), deletions.Take(deleted.Split(' ').Length).Select(write => write.Split('/')[^2]));
        Assert.Equal(["NodeRemoved"], api.EventReasons);
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData("19691231T235959Z", false)]
    [InlineData("19700101T000000Z", true)]
    public async Task Reconcile_NodeWithAnEvictedName_StaysOnlyIfATakeOverCopiedIt(string? copiedAt, bool stays)
    {
        var (api, cancel) = (_cluster.Kubernetes, TestContext.Current.CancellationToken);
        var annotations = copiedAt is null ? null : new Dictionary<string, string> { [WellKnownNames.NodesCopiedAnnotation] = copiedAt };
        var cluster = new ObjectMeta { Name = "cluster", Annotations = annotations };
        var node = new ObjectMeta { Name = "w1", CreationTimestamp = DateTimeOffset.UnixEpoch };
        api.Put(ResourceTypes.ControlPlanes, new() { Metadata = cluster });
        api.Put(ResourceTypes.Nodes, new() { Metadata = node });
        await new EvictedNodes(api).PutAsync(
            new()
            {
                Name = "w1",
                Uid = "u1",
                Role = NodeRoles.Worker,
                EvictedAt = default,
            },
            cancel
        );

        await _cluster.WithAsync(async caches =>
        {
            using var controller = Controller(caches);
            await controller.ReconcileAsync("w1", cancel);
        });

        Assert.Equal(stays, await api.TryGetAsync(ResourceTypes.Nodes, null, "w1", cancel) is not null);
    }

    private NodeRemovalController Controller(ClusterCaches caches) =>
        new(
            _cluster.Kubernetes.For(NodeRemovalController.Declaration),
            new EventRecorder(_cluster.Kubernetes, "cpctl-operator", "cp1", _cluster.Time, NullLogger.Instance),
            new(caches.ControlPlanes, caches.Nodes, caches.KubeNodes),
            (_, _) => Task.FromResult(_cluster.Etcd),
            () => throw new InvalidOperationException("A worker's removal needs no signers."),
            _cluster.Time,
            NullLogger<NodeRemovalController>.Instance
        );
}

using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Spares;
using Cpctl.KubeClient.Runtime;
using Cpctl.TestSupport;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Cluster.Tests.Spares;

[Trait("Category", "Unit")]
public sealed class SpareControllerTests
{
    [Fact]
    public async Task Reconcile_PlaceIsFree_PromotesOneSpare()
    {
        var cluster = await ReconcileAsync("cp1 cp2 s1 s2");

        Assert.Equal((NodeRoles.ControlPlane, null), (cluster.Node("s1").Spec.DesiredRole, cluster.Node("s2").Spec.DesiredRole));
    }

    [Fact]
    public async Task Reconcile_NodeIsLostWithoutASpare_ChangesNothingAndSaysSo()
    {
        var cluster = await ReconcileAsync("cp1 cp2 cp3:lost w1");

        Assert.Null(cluster.Node("cp3").Spec.Leave);
        Assert.Equal(
            [NoticeReasons.RoleChangePending, NoticeReasons.NoSpareLeft],
            new SpareNodeNoticeRule().Notices(cluster.ControlPlane, SpareCase.Now).Select(notice => notice.Reason)
        );
    }

    [Fact]
    public async Task Reconcile_DemotionIsRequested_TellsTheNodeToLeaveAndKeepsItsPool()
    {
        var cluster = await ReconcileAsync("cp1 cp2 cp3:demote");

        Assert.Equal((true, null), (cluster.Node("cp3").Spec.Leave, cluster.Node("cp3").Spec.Pool));
    }

    private static async Task<FakeCluster> ReconcileAsync(string nodes)
    {
        var state = SpareCase.Of(nodes);
        var cluster = new FakeCluster(state.Cluster.Spec);
        foreach (var node in state.Nodes)
        {
            cluster.Kubernetes.Put(ResourceTypes.ControlPlaneNodes, node);
            cluster.Kubernetes.Put(ResourceTypes.Nodes, state.KubeNodeOf(node.Metadata.Name!)!);
        }

        await cluster.WithAsync(async caches =>
        {
            using var controller = new SpareController(
                cluster.Kubernetes.For(SpareController.Declaration),
                new EventRecorder(cluster.Kubernetes, "cpctl-operator", "cp1", cluster.Time, NullLogger.Instance),
                new(caches.ControlPlanes, caches.Nodes, caches.KubeNodes),
                (_, _) => Task.FromResult(state.View),
                cluster.Time,
                NullLogger<SpareController>.Instance
            );
            await controller.ReconcileAsync(TestContext.Current.CancellationToken);
        });
        return cluster;
    }
}

using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Cluster.OwnObjects;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Cluster.Tests.OwnObjects;

[Trait("Category", "Unit")]
public sealed class LostWorkerControllerTests
{
    private readonly FakeKubernetes _api = new();
    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData("with its CRD", true)]
    [InlineData("alone", false)]
    [InlineData("and restored by another operator", false)]
    [InlineData("long before its CRD", false)]
    [InlineData("while it leaves", false)]
    public async Task Reconcile_WorkerWasDeleted_ComesBackOnlyIfNobodyMeantIt(string how, bool comesBack)
    {
        var nodes = new Informer<ControlPlaneNode>(_api, ResourceTypes.ControlPlaneNodes, new(), _time, NullLogger.Instance);
        using var sut = new LostWorkerController(
            _api.For(LostWorkerController.Declaration),
            nodes,
            _time,
            NullLogger<LostWorkerController>.Instance
        );
        var worker = new ControlPlaneNode
        {
            Metadata = new()
            {
                Name = "w1",
                Uid = "u1",
                CreationTimestamp = _time.GetUtcNow(),
            },
            Spec = new()
            {
                Role = NodeRoles.Worker,
                Pool = "gpu",
                Leave = how == "while it leaves",
            },
            Status = new() { WorkerSettingsId = "s" },
        };
        Define(isTerminating: how != "alone");
        sut.See(new(WatchEventType.Deleted, worker, worker));
        if (how == "and restored by another operator")
            sut.See(new(WatchEventType.Added, worker, null));
        _time.Advance(TimeSpan.FromSeconds(how == "long before its CRD" ? 61 : 1));

        await sut.ReconcileAsync(sut.Name, TestContext.Current.CancellationToken);
        Assert.Empty(_api.Writes);
        _time.Advance(TimeSpan.FromMinutes(10));
        Define(isTerminating: false);
        await sut.ReconcileAsync(sut.Name, TestContext.Current.CancellationToken);

        var again = await _api.TryGetAsync(ResourceTypes.ControlPlaneNodes, null, "w1", TestContext.Current.CancellationToken);
        Assert.Equal(
            comesBack ? "gpu s u1" : null,
            again is null ? null : $"{again.Spec.Pool} {again.Status?.WorkerSettingsId} {NodeUids.Of(again).First()}"
        );
        Assert.Equal(comesBack, _api.Find("clusterroles", null, "cpctl:agent:w1") is not null);
    }

    private void Define(bool isTerminating)
    {
        var definition = CrdCatalog.All.Single(one => (string?)one["spec"]!["names"]!["kind"] == "ControlPlaneNode").DeepClone().AsObject();
        definition["metadata"]![isTerminating ? "deletionTimestamp" : "creationTimestamp"] = Rfc3339.Seconds(_time.GetUtcNow());
        _api.Put(ResourceTypes.Definitions.Plural, definition);
    }
}

using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Cluster.OwnObjects;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.TestSupport;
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
        using var sut = Controller(Nodes());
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

    [Fact]
    public async Task Reconcile_AnotherMachineHasTheName_GetsNoStatusOfTheLostOne()
    {
        using var sut = Controller(Nodes());
        var lost = Waves.Worker("w1", "gpu");
        Define(isTerminating: true);
        sut.See(new(WatchEventType.Deleted, lost, lost));
        await sut.ReconcileAsync(sut.Name, TestContext.Current.CancellationToken);
        Define(isTerminating: false);
        _api.Put(
            ResourceTypes.ControlPlaneNodes,
            lost with
            {
                Metadata = new() { Name = "w1", Uid = "other" },
                Status = null,
            }
        );

        await sut.ReconcileAsync(sut.Name, TestContext.Current.CancellationToken);

        Assert.Null(_api.Get(ResourceTypes.ControlPlaneNodes, null, "w1").Status);
    }

    [Fact]
    public async Task Run_LastLeaderRestoredOnlyTheObject_GrantsItsRole()
    {
        var worker = Waves.Worker("w1", "gpu") with { Status = null };
        worker.Metadata.Annotations = new Dictionary<string, string> { [WellKnownNames.FormerUidsAnnotation] = "u0" };
        _api.Put(ResourceTypes.ControlPlaneNodes, worker);
        var nodes = Nodes();
        using var sut = Controller(nodes);

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        stop.CancelAfter(TimeSpan.FromMinutes(1));
        var isBound = false;
        _api.Refuse = (_, path) =>
        {
            // The binding is the last write.
            isBound |= path.Contains("clusterrolebindings", StringComparison.Ordinal);
            if (isBound)
                stop.Cancel();
            return null;
        };

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(nodes.RunAsync(stop.Token), sut.RunAsync(stop.Token)));

        Assert.NotNull(_api.Find("clusterroles", null, "cpctl:agent:w1"));
        Assert.True(isBound);
    }

    private Informer<ControlPlaneNode> Nodes() => new(_api, ResourceTypes.ControlPlaneNodes, new(), _time, NullLogger.Instance);

    private LostWorkerController Controller(Informer<ControlPlaneNode> nodes) =>
        new(_api.For(LostWorkerController.Declaration), nodes, _time, NullLogger<LostWorkerController>.Instance);

    private void Define(bool isTerminating)
    {
        var definition = CrdCatalog.All.Single(one => (string?)one["spec"]!["names"]!["kind"] == "ControlPlaneNode").DeepClone().AsObject();
        definition["metadata"]![isTerminating ? "deletionTimestamp" : "creationTimestamp"] = Rfc3339.Seconds(_time.GetUtcNow());
        _api.Put(ResourceTypes.Definitions.Plural, definition);
    }
}

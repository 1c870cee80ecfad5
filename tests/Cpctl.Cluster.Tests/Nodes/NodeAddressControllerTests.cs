using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Nodes;
using Cpctl.KubeClient.Runtime;
using Cpctl.TestSupport;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Cluster.Tests.Nodes;

[Trait("Category", "Unit")]
public sealed class NodeAddressControllerTests
{
    private readonly FakeCluster _cluster = new(TestSpecs.Spec());

    [Theory]
    [InlineData(false, "10.0.0.9", null)]
    [InlineData(true, "10.0.0.1", "10.0.0.9")]
    public async Task Reconcile_NodeReportsAnotherAddress_MovesItOnlyIfTheOldOneIsSilent(bool answers, string expected, string? duplicate)
    {
        Put(NodeRoles.ControlPlane, status => status with { Address = "10.0.0.9" });

        await WithControllerAsync(answers, reconcile => reconcile());

        Assert.Equal((expected, duplicate), (_cluster.Node("cp1").Spec.Ip, _cluster.Node("cp1").Status!.Duplicate?.Address));
    }

    [Fact]
    public async Task Reconcile_SecondMachineStopsReporting_ItsRecordIsRemovedAfterItsLifetime()
    {
        Put(NodeRoles.Worker, status => status with { Duplicate = new() { Address = "10.0.0.9" } });

        await WithControllerAsync(answers: true, async reconcile =>
        {
            await reconcile();
            Assert.NotNull(_cluster.Node("cp1").Status!.Duplicate);
            _cluster.Time.Advance(NodeAddressController.DuplicateLifetime);
            await reconcile();
        });

        Assert.Null(_cluster.Node("cp1").Status!.Duplicate);
    }

    [Theory]
    [InlineData(NodeRoles.ControlPlane)]
    [InlineData(NodeRoles.Worker)]
    public async Task Status_SecondMachine_NamesBothAddresses(string role)
    {
        Put(role, status => status with { Duplicate = new() { Address = "10.0.0.9" } });

        await _cluster.ReconcileStatusAsync();

        var degraded = _cluster.Condition(ConditionTypes.Degraded);
        Assert.Contains("the one at 10.0.0.1 keeps its place, and the one at 10.0.0.9", degraded.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ababab", 15, "b")]
    [InlineData("xabababa", 15, "b")]
    [InlineData("aabbccdd", 15, null)] // reboots
    [InlineData("babb", 15, null)] // a restore brings back the status of an earlier boot
    [InlineData("ababb", 15, null)] // a reboot, and then such a restore
    [InlineData("ababab", 600, null)]
    public void BootIds_OnlyTwoThatTakeTurns_NameTheLaterMachine(string reports, int secondsApart, string? second)
    {
        var boots = new ClonedMachineDetector(_cluster.Time);
        foreach (var (before, after) in reports.Zip(reports.Skip(1)))
        {
            _cluster.Time.Advance(TimeSpan.FromSeconds(secondsApart));
            boots.Observe("cp1", new() { BootId = $"{before}" }, new() { BootId = $"{after}" });
        }

        Assert.Equal(second, boots.TakeSecond("cp1"));
    }

    [Fact]
    public async Task Reconcile_TwoMachinesReportFromOneAddress_StatusNamesTheSecond()
    {
        _cluster.Kubernetes.HasSilentWatches = false;
        Put(NodeRoles.Worker, status => status with { BootId = "a" });
        await WithControllerAsync(answers: true, async reconcile =>
        {
            foreach (var boot in "babab")
            {
                var node = _cluster.Node("cp1");
                _cluster.Kubernetes.Put(ResourceTypes.ControlPlaneNodes, node with { Status = node.Status! with { BootId = $"{boot}" } });
            }

            while (_cluster.Node("cp1").Status!.Duplicate is null)
            {
                TestContext.Current.CancellationToken.ThrowIfCancellationRequested();
                await reconcile();
                await Task.Yield();
            }
        });
        await _cluster.ReconcileStatusAsync();

        var degraded = _cluster.Condition(ConditionTypes.Degraded);
        Assert.Contains("boot-id is b stands still", degraded.Message, StringComparison.Ordinal);
    }

    private void Put(string role, Func<ControlPlaneNodeStatus, ControlPlaneNodeStatus> change)
    {
        _cluster.PutNode("cp1", target: 1, runs: 1, role: role);
        var node = _cluster.Node("cp1");
        _cluster.Kubernetes.Put(ResourceTypes.ControlPlaneNodes, node with { Status = change(node.Status!) });
    }

    private Task WithControllerAsync(bool answers, Func<Func<Task>, Task> work) =>
        _cluster.WithAsync(async caches =>
        {
            using var controller = new NodeAddressController(
                _cluster.Kubernetes.For(NodeAddressController.Declaration),
                new EventRecorder(_cluster.Kubernetes, "cpctl-operator", "cp1", _cluster.Time, NullLogger.Instance),
                caches.Nodes,
                (name, address, _) => Task.FromResult(answers && (name, address) == ("cp1", "10.0.0.1")),
                _cluster.Time,
                NullLogger<NodeAddressController>.Instance
            );
            await work(() => controller.ReconcileAsync("cp1", TestContext.Current.CancellationToken));
        });
}

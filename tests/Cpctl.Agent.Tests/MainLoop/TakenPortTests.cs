using Cpctl.Agent.Planning;
using Cpctl.Agent.Tests.Planning;
using Cpctl.Agent.Tests.Simulated;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Agent.Tests.MainLoop;

/// <summary>Another program listens on a component's port. The simulated probes succeed, as they do when a proxy answers them.</summary>
[Trait("Category", "Unit")]
public sealed class TakenPortTests : IDisposable
{
    private const string Everywhere = "00000000";
    private const string Loopback = "0100007F";
    private const string NodeAddress = "0100000A";

    private readonly Simulation _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Revision_FreeSlotIsTaken_NamesThePortAndWaitsUntilItIsFree()
    {
        await _node.AfterFirstRevisionAsync();
        Listen((Everywhere, 6444), (Everywhere, 6445));
        _node.Offer(SecondRevision.ApiServerChanged);
        await _node.TurnsAsync(400);

        Assert.Equal((6444, 1, null), (_node.Node.Slots.Current, _node.State.LastGood, _node.State.Failed));
        Assert.Contains("port 6445 is in use by another program", Status(ComponentNames.ApiServer).Message, StringComparison.Ordinal);
        Assert.Contains("port 6445", Assert.Single(_node.Failures.Lasting).Error, StringComparison.Ordinal);

        Listen((Everywhere, 6444));
        await _node.ConvergeAsync();
        Assert.Equal((6445, 2), (_node.Node.Slots.Current, _node.State.LastGood));
        Assert.Empty(_node.Failures.Lasting);
        Assert.Empty(_node.Node.Violations);
    }

    [Fact]
    public async Task Boot_OwnSlotIsTaken_TheServerMovesToTheOtherOne()
    {
        await _node.AfterFirstRevisionAsync();
        _node.Reboot();
        Listen((Loopback, 6444));
        _node.Node.Crashing.Add("kube-apiserver-r1");
        await _node.UntilAsync(() => _node.Node.Pods.Any(pod => pod.Slot == 6445));
        _node.Node.Crashing.Clear();
        await _node.ConvergeAsync();

        Assert.Equal((6445, 6445), (_node.Node.Slots.Current, _node.Node.Running("kube-apiserver-r1")!.Slot));
        Assert.Empty(_node.Node.Violations);
    }

    [Theory]
    [InlineData(Everywhere, false)]
    [InlineData(Loopback, false)]
    [InlineData(NodeAddress, true)]
    public async Task Boot_AProgramHasTheSchedulersPort_ItsAnswersDoNotCount(string address, bool isReady)
    {
        await _node.AfterFirstRevisionAsync();
        _node.Reboot();
        Listen((address, ComponentPorts.Scheduler));
        await _node.TurnsAsync(100);

        var scheduler = Status(ComponentNames.Scheduler);
        Assert.NotNull(_node.Node.Running(ComponentNames.Scheduler));
        Assert.Equal((isReady, !isReady), (scheduler.Ready, scheduler.Message?.Contains("port 10259", StringComparison.Ordinal) == true));
    }

    [Theory]
    [InlineData("kube-apiserver-r2", 6445, false)]
    [InlineData("kube-apiserver-r2", 6444, true)]
    [InlineData("kube-apiserver-r1", 6444, false)]
    public void IsForeign_ASlot_OnlyIfNoLiveServerCanHoldIt(string running, int port, bool expected)
    {
        var node = Observations.Settled with { Pods = [Observations.Run(running, 2, 1)] };

        Assert.Equal(expected, PodPortConflictRules.IsForeign(node, port, servesLoopback: true));
    }

    private ComponentStatus Status(string component) => _node.Report!.Node.Status!.Components.Single(one => one.Name == component);

    private void Listen(params (string Address, int Port)[] sockets)
    {
        Directory.CreateDirectory(_node.Paths.At("proc/net"));
        File.WriteAllLines(
            _node.Paths.At("proc/net/tcp"),
            ["header", .. sockets.Select(one => $"0: {one.Address}:{one.Port:X4} 00000000:0000 0A 0:0 00:0 0 0 0 {one.Port} 1")]
        );
    }
}

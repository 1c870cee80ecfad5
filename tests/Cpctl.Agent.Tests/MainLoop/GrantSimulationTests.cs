using Cpctl.Agent.Tests.Simulated;
using Cpctl.Api.Contract.Status;
using Cpctl.Etcd.Membership;

namespace Cpctl.Agent.Tests.MainLoop;

/// <summary>The whole agent on a simulated node, while another node holds the grant.</summary>
[Trait("Category", "Unit")]
public sealed class GrantSimulationTests : IDisposable
{
    private static readonly DisruptionRequest Other = new("cp2", DisruptionKinds.Reboot, "r");

    private readonly Simulation _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Revision_BeginsOnlyWithTheGrant_WhichTheAgentTakesIfNoOperatorDoes()
    {
        _node.Gate.Grant(Other);
        await _node.AfterFirstRevisionAsync();
        _node.Offer(SecondRevision.EtcdChanged);

        await _node.ConvergeAsync();
        Assert.Equal((1, AgentPhases.Ready), (_node.State.LastGood, _node.Report!.Node.Status!.Phase));

        _node.Gate.Time.Advance(DisruptionQueueEntry.Lifetime);
        await _node.ConvergeAsync();
        Assert.Equal((2, "cp1"), (_node.State.LastGood, _node.Gate.Record.Holder!.Claim.Node));
    }

    [Fact]
    public async Task Revision_WhoseGrantIsLostAfterItBegan_StopsNoEtcd()
    {
        await _node.AfterFirstRevisionAsync();
        _node.Offer(SecondRevision.EtcdChanged);
        await _node.TurnAsync();
        _node.Gate.Grant(Other);

        await _node.TurnsAsync(40);

        Assert.NotNull(_node.Node.Running("etcd-r1"));
        Assert.Equal("etcd can't be restarted now: cp2 holds the grant for a reboot", _node.Report!.Waiting);
    }

    [Fact]
    public async Task Revision_ThatIsTakenBackAfterItsEtcdStarted_ReturnsOnlyWithTheGrant()
    {
        await _node.AfterFirstRevisionAsync();
        _node.Offer(SecondRevision.EtcdChanged);
        await _node.UntilAsync(() => _node.Node.Etcd.Owner == "etcd-r2");
        _node.Api.Target(1, retry: null);
        _node.Gate.Grant(Other);

        await _node.TurnsAsync(40);
        Assert.Equal("etcd-r2", _node.Node.Etcd.Owner);

        _node.Gate.Record = new();
        await _node.ConvergeAsync();
        Assert.Equal(("etcd-r1", "revision 1 again"), (_node.Node.Etcd.Owner, _node.Gate.Record.Holder?.Claim.Reason));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Restart_ThatWaitedForTheGrant_HappensUnlessItWasWithdrawn(bool isWithdrawn)
    {
        await _node.AfterFirstRevisionAsync();
        _node.Gate.Grant(Other);
        var spec = _node.Api.Node!.Spec;
        (spec.Restart, spec.AllowedRestart) = (new() { Id = "5", Components = ["kube-scheduler"] }, "5");
        await _node.TurnsAsync(40);
        Assert.DoesNotContain("restart kube-scheduler", _node.Steps);

        spec.Restart = isWithdrawn ? null : spec.Restart;
        _node.Gate.Record = new();
        await _node.ConvergeAsync();

        Assert.Equal(!isWithdrawn, _node.Steps.Contains("restart kube-scheduler"));
        Assert.Equal(isWithdrawn ? null : "5", _node.Report!.Node.Status!.Restarted);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Fallback_ThatRestartsAHealthyEtcd_WaitsForOtherWorkButNotForAWrite(bool refusesWrites)
    {
        await _node.AfterFirstRevisionAsync();
        _node.Offer(SecondRevision.EtcdChanged);
        await _node.UntilAsync(() => _node.Node.Etcd.Owner == "etcd-r2");
        _node.Node.Broken.Add("kube-scheduler");
        await _node.UntilAsync(() => _node.State.Failed == 2);
        _node.Node.Broken.Clear();
        _node.Gate.Grant(Other);
        await _node.TurnsAsync(40);
        Assert.Equal("etcd can't be restarted now: cp2 holds the grant for a reboot", _node.Report!.Waiting);

        (_node.Gate.Record, _node.Gate.RefusesWrites) = (new(), refusesWrites);
        await _node.ConvergeAsync();

        Assert.Equal("etcd-r1", _node.Node.Etcd.Owner);

        // The node still counts as fallen back, but a requested restart runs under its own grant.
        (_node.Gate.RefusesWrites, _node.Node.Etcd.IsLeader) = (false, true);
        _node.Gate.Grant(new("cp1", DisruptionKinds.Restart, "5"));
        var spec = _node.Api.Node!.Spec;
        (spec.Restart, spec.AllowedRestart) = (new() { Id = "5", Components = ["etcd"] }, "5");
        await _node.TurnsAsync(40);
        Assert.Equal("5", _node.Report.Node.Status!.Restarted);
    }
}

using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Tests.Membership;

namespace Cpctl.Etcd.Tests.Real;

/// <summary>Tests how cpctl reads etcd's responses after somebody has changed its settings with etcdctl.</summary>
[Trait("Category", "Etcd")]
public sealed class SetByHandTests
{
    [Theory]
    [InlineData("bookworm")]
    [InlineData("testing")]
    public async Task Observe_AuthenticationEnabled_IsNamedTheGateIsShutAndNothingIsDone(string suite)
    {
        await using var cluster = await TestCluster.OfVotersAsync(suite, 1);
        var control = new EtcdControl(cluster, "cp1");
        await control.ClientAsync("user", "add", "root:secret");
        await control.ClientAsync("user", "grant-role", "root", "root");
        await control.ClientAsync("auth", "enable");

        var view = await cluster.ObserveAsync();

        Assert.False(view.IsLinearizable);
        Assert.Contains("authentication is enabled in etcd", view.Problem, StringComparison.Ordinal);
        var gate = QuorumRules.MayRestart(view, view.FindByPeerUrl(cluster.Node("cp1").PeerUrl)!.Id);
        Assert.False(gate.IsAllowed);
        Assert.Contains("etcdctl auth disable", gate.Reason, StringComparison.Ordinal);
        Assert.IsType<MembershipStep.Wait>(MembershipPlanner.Next(view, Views.Requests(), Views.Clock(unhealthyFor: TimeSpan.FromDays(1))));

        await control.ClientAsync("--user=root:secret", "auth", "disable");
        Assert.True((await cluster.ObserveAsync()).EveryVoterIsHealthy);
    }

    [Theory]
    [InlineData("testing")]
    [InlineData("bookworm")] // etcd before downgrades
    public async Task Look_NoDowngrade_IsNone(string suite)
    {
        await using var cluster = await TestCluster.OfVotersAsync(suite, 1);

        Assert.Null(
            await new EtcdDowngradeDetector(cluster.Pool, TimeProvider.System).ObserveAsync(await cluster.ObserveAsync(), Cancellation)
        );
    }
}

using Cpctl.Api.Contract.Status;
using Cpctl.Etcd.Membership;

namespace Cpctl.Etcd.Tests.Real;

[Trait("Category", "Etcd")]
public sealed class EtcdGateStoreTests
{
    [Fact]
    public async Task Ask_ManyClaimsAtOnce_OneGetsTheGrant_AndAnotherAfterItsRelease()
    {
        await using var cluster = await TestCluster.StartAsync("testing", "cp1");
        DisruptionRequest[] claims =
        [
            new("cp1", DisruptionKinds.Reboot, "r"),
            new("cp1", DisruptionKinds.Defragmentation, "d"),
            new("cp1", DisruptionKinds.Restart, "s"),
        ];

        var decisions = await Task.WhenAll(claims.Select(AskAsync));

        var winner = Assert.Single(claims.Zip(decisions), pair => pair.Second.IsAllowed).First;
        var loser = claims.First(claim => claim != winner);
        Assert.Equal(DisruptionBlocker.GrantHeld, (await AskAsync(loser)).Rule);

        await Client().ReleaseAsync(winner, cluster.Endpoints, Cancellation);
        Assert.True((await AskAsync(loser)).IsAllowed);

        GateClient Client() => new(new EtcdGateStore(cluster.Pool), TimeProvider.System);

        Task<GateDecision> AskAsync(DisruptionRequest claim) =>
            Client().AskAsync(claim, cluster.Endpoints, DisruptionApiInputs.None, Cancellation);
    }
}

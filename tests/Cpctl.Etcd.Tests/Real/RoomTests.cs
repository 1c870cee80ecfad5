using Cpctl.Etcd.Client;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Maintenance;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Etcd.Tests.Real;

[Trait("Category", "Etcd")]
public sealed class RoomTests
{
    private const long Quota = 1 << 20;

    [Theory]
    [InlineData("bookworm")]
    [InlineData("testing")]
    public async Task FullDatabase_StoresTheRequest_AndAcceptsWritesAfterARestartWithTheRoom(string suite)
    {
        await using var cluster = await TestCluster.CreateAsync(suite);
        var node = cluster.Node("cp1");
        node.ExtraArguments = ["--quota-backend-bytes=1048576"];
        var identity = MemberIdentity.First("cp1", node.PeerUrl, epoch: 1, "room");
        node.Launch(identity);
        await cluster.ServingAsync(node);
        var (member, time, tooLarge) = (cluster.Client("cp1"), new FakeTimeProvider(), new byte[Quota]);
        var poller = new TemporaryQuotaPoller(cluster.Pool, time);
        var calm = await cluster.ObserveAsync();
        Assert.Null(await poller.ObserveAsync(calm, hasRoom: false, Cancellation));
        Assert.True((await Assert.ThrowsAsync<EtcdException>(() => member.PutAsync("/large", tooLarge, Cancellation))).IsNoSpace);

        var request = new RoomRequest(8 * Quota, DateTimeOffset.UnixEpoch);
        await member.AddRoleAsync(request.RoleName, Cancellation);

        // Only an alarm makes the poller ask again before its interval has passed.
        Assert.Null(await poller.ObserveAsync(calm, hasRoom: false, Cancellation));
        var full = await poller.ObserveAsync(await cluster.ObserveAsync(), hasRoom: false, Cancellation);
        Assert.NotNull(full);
        Assert.Equal(request.QuotaBytes, full.RestartWith(calm.Members[0].Id, Quota, allowOutage: false, time.GetUtcNow()));

        await node.Process.TerminateAsync();
        node.Launch(identity with { RoomBytes = request.QuotaBytes });
        await cluster.ServingAsync(node);
        await member.DisarmAsync(Assert.Single(full.View.Alarms), Cancellation);

        Assert.Equal(request.QuotaBytes, await member.QuotaAsync(Cancellation));
        Assert.True(await member.PutAsync("/large", tooLarge, Cancellation) > 1);
    }
}

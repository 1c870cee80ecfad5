using System.Text;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Tests.Real;

/// <summary>Observing a healthy etcd cluster queries few members, but must notice at once when the cluster changes.</summary>
[Trait("Category", "Etcd")]
public sealed class ClusterEpochProbeTests
{
    [Fact]
    public async Task Observe_ALaterClusterAppearsAfterQuietRounds_TheNextRoundYieldsToIt()
    {
        await using var cluster = await TestCluster.StartAsync("testing", "cp1");
        var own = (await cluster.ObserveAsync()).ClusterId;
        var probe = new ClusterEpochProbe(cluster.Pool, TimeProvider.System);
        for (var round = 0; round < 2; round++)
        {
            var (choice, view) = await probe.ObserveAsync(cluster.Observer, cluster.Endpoints, own, epoch: 1, Cancellation);
            Assert.Equal((own, 1), (choice.ClusterId, choice.Epoch));
            Assert.True(ClusterEpochProbe.IsAlone(view, cluster.Endpoints, own));
        }

        var recovered = cluster.Node("cp2");
        recovered.Launch(MemberIdentity.First("cp2", recovered.PeerUrl, epoch: 2, "recovered"));
        await cluster.ServingAsync(recovered);
        await cluster
            .Client("cp2")
            .PutAsync(WellKnownEtcdKeys.ControlPlane, Encoding.UTF8.GetBytes("""{"status":{"etcd":{"epoch":2}}}"""), Cancellation);

        var (later, seen) = await probe.ObserveAsync(cluster.Observer, cluster.Endpoints, own, epoch: 1, Cancellation);

        Assert.Equal(2, later.Epoch);
        Assert.Equal(["cp2"], seen.Members.Select(member => member.Info.Name));
    }
}

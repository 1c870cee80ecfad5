using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Rotation;
using Cpctl.Pki.Signers;

namespace Cpctl.Agent.Tests.Rotation;

/// <summary>All keys are rotated after a node's eviction, because that node knew them.</summary>
[Trait("Category", "Unit")]
[Trait("Category", "Long")]
public sealed class RotationAfterEvictionTests
{
    [Fact]
    public async Task Rotate_ANodeWasEvicted_ReplacesAllThatItKnew()
    {
        using var simulation = await SimulatedRotation.CreateAsync(4);
        var gone = simulation.Nodes[3];
        var evicted = new EvictedNodes(simulation.Cluster.Kubernetes);
        await evicted.PutAsync(
            new EvictedNode
            {
                Name = gone.Name,
                Uid = "u4",
                Role = NodeRoles.ControlPlane,
                EvictedAt = simulation.Cluster.Time.GetUtcNow().AddDays(1),
                Generation = 0,
                Unrotated = PostEvictionRotations.Of(NodeRoles.ControlPlane),
            },
            TestContext.Current.CancellationToken
        );
        var known = gone.Signers;
        await simulation.RemoveAsync(gone);
        for (var round = 0; round < 12 && (await evicted.ListAsync(TestContext.Current.CancellationToken))[0].Unrotated.Count > 0; round++)
            await simulation.SettleAsync();

        await simulation.WorkAsync(rounds: 4);
        Assert.Empty(Assert.Single(await evicted.ListAsync(TestContext.Current.CancellationToken)).Unrotated);
        Assert.All(simulation.Nodes, node =>
        {
            Assert.All(Enum.GetValues<CaKind>(), kind =>
                Assert.DoesNotContain(node.Signers[kind].Trusted, authority => authority.Fingerprint == known[kind].Active.Fingerprint)
            );
            Assert.NotEqual(known.Encryption.Active.Name, node.Signers.Encryption.Active.Name);
            Assert.Empty(node.Signers.Encryption.Retired);
            Assert.Empty(node.Signers.ServiceAccounts.RetiredPublicKeys);
        });
        Assert.DoesNotContain(gone.Name, simulation.Published().Data!.Keys);
    }

    /// <summary>
    /// The status forgets when the rotation began; the signers tell, so that it counts for the evicted node and is not repeated.
    /// </summary>
    [Theory]
    [Trait("Category", "Full")]
    [InlineData(RotationStepNames.Trusting)]
    [InlineData(RotationStepNames.Reissuing)]
    public async Task Rotate_ANodeWasEvictedAndTheControlPlaneIsReplacedMeanwhile_EachKeyIsRotatedOnce(string step)
    {
        using var simulation = await SimulatedRotation.CreateAsync(3);
        var evicted = new EvictedNodes(simulation.Cluster.Kubernetes);
        await evicted.PutAsync(
            new EvictedNode
            {
                Name = "cp9",
                Uid = "u9",
                Role = NodeRoles.ControlPlane,
                EvictedAt = simulation.Cluster.Time.GetUtcNow(),
                Generation = 0,
                Unrotated = [RotationName.Cluster, RotationName.Etcd],
            },
            TestContext.Current.CancellationToken
        );
        for (var round = 0; round < 20 && simulation.Rotation?.Step != step; round++)
        {
            simulation.Cluster.Time.Advance(TimeSpan.FromMinutes(10));
            await simulation.WorkAsync(rounds: 1);
        }

        Assert.Equal(step, simulation.Rotation!.Step);

        simulation.RecreateControlPlane();
        for (var round = 0; round < 6 && (await evicted.ListAsync(TestContext.Current.CancellationToken))[0].Unrotated.Count > 0; round++)
            await simulation.SettleAsync();

        Assert.Empty(Assert.Single(await evicted.ListAsync(TestContext.Current.CancellationToken)).Unrotated);
        const int MovesOfARotation = 3;
        Assert.Equal(2 * MovesOfARotation, simulation.Nodes[0].Signers.Generation);
    }
}

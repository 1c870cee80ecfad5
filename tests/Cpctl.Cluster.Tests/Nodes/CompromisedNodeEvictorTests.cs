using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Nodes;
using Cpctl.NodeLocal;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Signers;
using Cpctl.TestSupport;

namespace Cpctl.Cluster.Tests.Nodes;

[Trait("Category", "Unit")]
public class CompromisedNodeEvictorTests
{
    [Fact]
    public async Task Record_Repeated_DeletesTheTokensOfBeforeAndNoneMadeSince()
    {
        var cluster = new FakeCluster(TestSpecs.Spec());
        var signers = SignerSet.Create(PkiSettings.From(TestSpecs.Spec(), TestSpecs.Node.Endpoint), cluster.Time);
        var tokens = new BootstrapTokenStore(cluster.Kubernetes, cluster.Time);
        var eviction = new CompromisedNodeEvictor(cluster.Kubernetes.For(NodeRemovalController.Declaration), () => signers, cluster.Time);
        var gone = new ControlPlaneNode
        {
            Metadata = new ObjectMeta { Name = "w1", Uid = "u1" },
            Spec = new ControlPlaneNodeSpec { Role = NodeRoles.Worker, Ip = "10.0.0.9" },
        };
        var read = await tokens.CreateAsync(NodeRole.Worker, null, null, TestContext.Current.CancellationToken);

        Assert.True(await eviction.RecordAsync(gone, TestContext.Current.CancellationToken));
        Assert.DoesNotContain(await tokens.ListAsync(TestContext.Current.CancellationToken), token => token.Id == read.Id);

        // Whatever the clocks say: the simulated time stands still.
        var made = await tokens.CreateAsync(NodeRole.Worker, null, null, TestContext.Current.CancellationToken);
        Assert.False(await eviction.RecordAsync(gone, TestContext.Current.CancellationToken));

        Assert.Equal(made.Id, Assert.Single(await tokens.ListAsync(TestContext.Current.CancellationToken)).Id);
    }
}

using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Leaves;

namespace Cpctl.Pki.Tests.Joining;

[Trait("Category", "Unit")]
public sealed class NodeJoinClientTests : IDisposable
{
    private readonly AdmittingCluster _cluster = new();
    private readonly NodeJoinClient _sut;

    public NodeJoinClientTests()
    {
        _cluster.PutControlPlane();
        _sut = new NodeJoinClient(_cluster.Api, Node.Paths, Node.Time);
    }

    private TestNode Node => _cluster.Node;

    private X509Certificate2 Authority => Node.Signers.Cluster.Active.Certificate;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task RequestIdentity_AgainstTheController_InstallsAPairTheAgentCanUse()
    {
        var token = await new BootstrapTokenStore(_cluster.Api, Node.Time) { Pool = "gpu" }.CreateAsync(
            NodeRole.Worker,
            null,
            null,
            Cancellation
        );
        _cluster.RequestAs($"system:bootstrap:{token.Id}", WellKnownNames.WorkerBootstrappers);
        _cluster.Api.Created = key => _cluster.ReconcileAsync(key);

        var outcome = await _sut.RequestIdentityAsync("w1", "10.0.0.21", NodeRole.Worker, Authority, null, Cancellation);

        Assert.True(_sut.HasIdentity("w1", "10.0.0.21", NodeRole.Worker, Authority));
        Assert.Equal(new DateTimeOffset(Authority.NotAfter).ToUniversalTime(), outcome.NotAfter);
        Assert.Empty(Directory.EnumerateFiles(Node.Paths.PkiDirectory, "*pending*"));

        var identity = new NodeIdentity("w1", "10.0.0.21", NodeRole.Worker, Guid.Empty, "lb.example:6443");
        var node = await _cluster.Api.GetAsync(ResourceTypes.ControlPlaneNodes, null, "w1", Cancellation);
        Assert.Equal("gpu", node.Spec.Pool);
        _cluster.RequestAs("cpctl:agent:w1", LeafCatalog.WorkersGroup, $"cpctl:node:{node.Metadata.Uid}");
        var worker = new WorkerCertificateRenewer(_cluster.Api, Node.Paths, Node.Time);
        X509Certificate2Collection trusted = [Authority];
        var leaves = await worker.EnsureAllAsync(identity, trusted, KeyAlgorithm.EcdsaP256, null, Cancellation);
        Assert.Equal([LeafDefect.None, LeafDefect.Missing, LeafDefect.Missing], leaves.Select(leaf => leaf.Found));

        Node.Time.Advance(Node.Settings.LeafValidity * 0.9);
        leaves = await worker.EnsureAllAsync(identity, trusted, KeyAlgorithm.EcdsaP256, null, Cancellation);
        Assert.Equal([LeafDefect.None, LeafDefect.DueForRenewal, LeafDefect.DueForRenewal], leaves.Select(leaf => leaf.Found));
        Assert.All(await worker.EnsureAllAsync(identity, trusted, KeyAlgorithm.EcdsaP256, null, Cancellation), leaf =>
            Assert.False(leaf.Changed)
        );

        // Off until they have expired: its own identity is what it asks for new ones with.
        Node.Time.Advance(Node.Settings.LeafValidity * 2);
        leaves = await worker.EnsureAllAsync(identity, trusted, KeyAlgorithm.EcdsaP256, null, Cancellation);
        Assert.Equal([LeafDefect.None, LeafDefect.Expired, LeafDefect.Expired], leaves.Select(leaf => leaf.Found));
        Assert.All(await worker.EnsureAllAsync(identity, trusted, KeyAlgorithm.EcdsaP256, null, Cancellation), leaf =>
            Assert.False(leaf.Changed)
        );
    }

    [Fact]
    public async Task RequestIdentity_Denied_SaysWhyAndWhatToDo()
    {
        _cluster.RequestAs("system:bootstrap:abcdef", WellKnownNames.WorkerBootstrappers);
        _cluster.Api.Created = key => _cluster.ReconcileAsync(key);

        var error = await Assert.ThrowsAsync<CpctlException>(() =>
            _sut.RequestIdentityAsync("w1", "10.0.0.21", NodeRole.Worker, Authority, null, Cancellation)
        );

        Assert.Equal(ExitCode.Refused, error.Code);
        Assert.Contains("abcdef no longer exists", error.Why);
        Assert.Contains("cpctl token create", error.Remedy);
    }
}

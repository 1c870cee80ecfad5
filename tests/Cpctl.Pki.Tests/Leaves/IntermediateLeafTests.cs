using System.Security.Cryptography.X509Certificates;
using Cpctl.Pki.Inspection;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;
using Cpctl.Pki.Tests.Import;

namespace Cpctl.Pki.Tests.Leaves;

/// <summary>Certificates from an intermediate CA are trusted by the cluster through that CA, and by others through its root.</summary>
[Trait("Category", "Unit")]
public sealed class IntermediateLeafTests : IDisposable
{
    private readonly TestNode _node = new();
    private readonly OwnAuthority _root;

    public IntermediateLeafTests()
    {
        var now = _node.Time.GetUtcNow();
        _root = OwnAuthority.Root(now);
        var policy = _root.Intermediate(now, "Example policy");
        foreach (var kind in Enum.GetValues<CaKind>())
            _node.Signers = _node.Signers.With(kind, new CaKeyRing { Active = policy.Intermediate(now, $"Example {kind}").Authority });
    }

    public void Dispose() => _node.Dispose();

    [Fact]
    public void Ensure_Bundles_HoldTheIntermediateAlone()
    {
        _node.Ensure();
        Assert.Equal([_node.Signers.Cluster.Active.Fingerprint], Bundle("ca"));
        Assert.Equal([_node.Signers.Etcd.Active.Fingerprint], Bundle("etcd/ca"));
        Assert.Equal([_node.Signers.FrontProxy.Active.Fingerprint], Bundle("front-proxy-ca"));

        IReadOnlyList<string> Bundle(string name) => AuthorityBundle.Fingerprints(File.ReadAllText(_node.PkiFile($"{name}.crt")));
    }

    [Fact]
    public void Ensure_Repeated_ChangesNothing()
    {
        _node.Ensure();
        Assert.False(_node.Ensure().Changed);
        Assert.All(_node.Ensure().Leaves.Where(leaf => leaf.Name.StartsWith("etcd/", StringComparison.Ordinal)), leaf =>
            Assert.Equal(_node.Signers.Etcd.Active.Fingerprint, leaf.SignedBy)
        );
    }

    [Theory]
    [InlineData("apiserver", "ca", "sslserver")]
    [InlineData("controller-manager", "ca", "sslclient")]
    [InlineData("etcd/server", "etcd/ca", "sslserver")]
    [InlineData("etcd/peer", "etcd/ca", "sslclient")]
    [InlineData("front-proxy-client", "front-proxy-ca", "sslclient")]
    public async Task Ensure_Leaf_IsFollowedToTheRootAndAnchoredBelowIt(string name, string bundle, string purpose)
    {
        _node.Ensure();
        var root = Path.Combine(_node.Paths.Root, "root.crt");
        await File.WriteAllTextAsync(root, _root.Pem, TestContext.Current.CancellationToken);
        var (leaf, anchor) = (_node.PkiFile($"{name}.crt"), _node.PkiFile($"{bundle}.crt"));

        await OpenSsl.VerifyAsync(_node.Time, purpose, "-CAfile", root, "-untrusted", leaf, leaf);
        await OpenSsl.VerifyAsync(_node.Time, purpose, "-partial_chain", "-CAfile", anchor, leaf);
        Assert.Equal(3, AuthorityBundle.Read(await File.ReadAllTextAsync(leaf, TestContext.Current.CancellationToken)).Count);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Ensure_WithoutPartOfTheChain_IssuesAnew(int kept)
    {
        _node.Ensure();
        var path = Path.Combine(_node.Paths.EtcdPkiDirectory, "server.crt");
        File.WriteAllText(
            path,
            string.Concat(
                AuthorityBundle.Read(File.ReadAllText(path)).Take(kept).Select(certificate => certificate.ExportCertificatePem() + "\n")
            )
        );

        Assert.Equal(LeafDefect.IncompleteChain, Assert.Single(_node.Ensure().Leaves, leaf => leaf.Changed).Found);
    }

    [Fact]
    public void Inspect_Leaf_BelongsToTheIntermediateAndToTheRoot()
    {
        _node.Ensure();
        var leaf = _node.PkiFile("apiserver.crt");

        Assert.Empty(Defects(_node.Signers.Cluster.Active.Certificate));
        Assert.Empty(Defects(_root.Certificate));
        Assert.Contains(
            "not signed by any of the given CAs",
            Assert.Single(Defects(OwnAuthority.Root(_node.Time.GetUtcNow()).Certificate)),
            StringComparison.Ordinal
        );

        IReadOnlyList<string> Defects(X509Certificate2 authority) =>
            new PkiFileInspector(_node.Time.GetUtcNow(), [authority]).Inspect(leaf).Defects;
    }

    [Fact]
    public void ToJson_ReadAgain_KnowsTheIssuers()
    {
        var read = SignerSet.FromJson(_node.Signers.ToJson());
        Assert.Equal(_node.Signers.Etcd.Active.Issuers, read.Etcd.Active.Issuers);
        Assert.Equal(2, read.Etcd.Active.Issuers.Count);
        Assert.Equal(_node.Signers.Etcd.Active.Fingerprint, read.Etcd.Active.Fingerprint);
    }
}

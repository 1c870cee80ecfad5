using Cpctl.Pki.Credentials;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Tests.Leaves;

[Trait("Category", "Unit")]
public sealed class CertificateSummaryTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task EnsureAll_Facts_AreThoseThatOpenSslReads()
    {
        var leaf = Assert.Single(_node.Ensure().Leaves, leaf => leaf.Name == "apiserver");

        var text = await OpenSsl.RunAsync(
            "x509",
            "-in",
            leaf.Path,
            "-noout",
            "-fingerprint",
            "-sha256",
            "-enddate",
            "-subject",
            "-dateopt",
            "iso_8601"
        );

        Assert.Contains(leaf.Certificate!.Fingerprint, text.Replace(":", "", StringComparison.Ordinal), StringComparison.OrdinalIgnoreCase);
        Assert.Contains($"notAfter={leaf.NotAfter:yyyy-MM-dd HH:mm:ss}Z", text, StringComparison.Ordinal);
        Assert.Equal("CN=kube-apiserver", leaf.Certificate.Subject);
        Assert.Equal("CN=kubernetes", leaf.Certificate.Issuer);
        Assert.Contains("kubernetes.default.svc", leaf.Certificate.Names);
        Assert.Contains("10.0.0.11", leaf.Certificate.Names);
    }

    [Fact]
    public void EnsureAll_Reports_TheAuthoritiesOfEveryLineByRole()
    {
        var next = CaKeyPair.Create(CaKind.Etcd, _node.Settings.KeyAlgorithm, _node.Settings.AuthorityValidity, _node.Time);
        var active = _node.Signers.Cluster.Active;
        _node.Signers = _node.Signers.With(CaKind.Cluster, new CaKeyRing { Active = active, Retired = [active, active] });
        _node.Signers = _node.Signers.With(CaKind.Etcd, new CaKeyRing { Active = _node.Signers.Etcd.Active, Next = next });

        Assert.Equal(
            ["ca", "ca (retired)", "ca (retired 2)", "etcd/ca", "etcd/ca (next)", "front-proxy-ca"],
            _node.Ensure().Authorities.Select(authority => authority.Name)
        );
    }

    [Fact]
    public void EnsureWorkerFiles_Reports_TheAuthoritiesOfItsBundle()
    {
        var authorities = NodeCredentials
            .EnsureWorkerFiles(_node.Signers.Cluster.Bundle, _node.Settings, _node.Identity, _node.Paths)
            .Authorities;

        Assert.Equal("ca", Assert.Single(authorities).Name);
        Assert.EndsWith("pki/ca.crt", authorities[0].Path, StringComparison.Ordinal);
    }
}

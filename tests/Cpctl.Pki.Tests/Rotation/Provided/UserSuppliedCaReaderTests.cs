using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.Pki.Rotation.Provided;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Tests.Rotation.Provided;

[Trait("Category", "Unit")]
public sealed class UserSuppliedCaReaderTests : IDisposable
{
    private readonly string _directory = TemporaryFolder.Create().FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData("etcd", "etcd/ca")]
    [InlineData("cluster", "ca")]
    [InlineData("front-proxy", "front-proxy-ca")]
    public void Read_ItsPair_IsFoundWhateverElseIsThere(string name, string pair)
    {
        var authority = CaKeyPair.Create(CaKind.Etcd, KeyAlgorithm.EcdsaP256, TimeSpan.FromDays(30), TimeProvider.System);
        Write(pair, authority.CertificatePem, authority.Key.ToPem());
        Write("etcd/ca", name == "etcd" ? authority.CertificatePem : "broken", authority.Key.ToPem());

        Assert.Equal(authority.Fingerprint, UserSuppliedCaReader.Read(name, _directory, TimeProvider.System.GetUtcNow()).Fingerprint);
    }

    [Theory]
    [InlineData("encryption", "the CAs are cluster, etcd, front-proxy")]
    [InlineData("kubelet", "the CAs are cluster, etcd, front-proxy")]
    [InlineData("front-proxy", "front-proxy-ca.crt does not exist")]
    [InlineData("cluster", "ca.key: does not exist. CAs whose key is not on the nodes (external signing) are not supported yet")]
    [InlineData("etcd", "etcd/ca.crt: it contains no PEM certificate")]
    public void Read_Unfit_IsBadInputThatSaysWhy(string name, string expected)
    {
        var authority = CaKeyPair.Create(CaKind.Cluster, KeyAlgorithm.EcdsaP256, TimeSpan.FromDays(30), TimeProvider.System);
        AtomicFile.Write(Path.Combine(_directory, "ca.crt"), authority.CertificatePem, FileModes.Public);
        Write("etcd/ca", "", authority.Key.ToPem());

        var error = Assert.Throws<CpctlException>(() => UserSuppliedCaReader.Read(name, _directory, TimeProvider.System.GetUtcNow()));

        Assert.Equal(ExitCode.BadInput, error.Code);
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("PRIVATE", error.Message, StringComparison.Ordinal);
    }

    private void Write(string name, string certificate, string key)
    {
        AtomicFile.Write(Path.Combine(_directory, $"{name}.crt"), certificate, FileModes.Public);
        AtomicFile.Write(Path.Combine(_directory, $"{name}.key"), key, FileModes.Secret);
    }
}

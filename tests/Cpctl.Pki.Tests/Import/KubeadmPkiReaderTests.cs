using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.Pki.Import;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Tests.Import;

[Trait("Category", "Unit")]
public sealed class KubeadmPkiReaderTests : IDisposable
{
    private static readonly DateTimeOffset Now = TimeProvider.System.GetUtcNow();
    private static readonly PkiSettings Settings = new() { Endpoint = "10.0.0.9:6443" };

    // RSA, as kubeadm makes them. Such keys are slow to generate, so all tests begin with the same ones.
    private static readonly PrivateKey Tokens = PrivateKey.Create(KeyAlgorithm.Rsa2048);
    private static readonly (string Name, CaKeyPair Authority)[] Authorities =
    [
        ("ca", RsaAuthority(CaKind.Cluster)),
        ("etcd/ca", RsaAuthority(CaKind.Etcd)),
        ("front-proxy-ca", RsaAuthority(CaKind.FrontProxy)),
    ];

    private readonly string _directory = TemporaryFolder.Create().FullName;

    public KubeadmPkiReaderTests()
    {
        foreach (var (name, authority) in Authorities)
        {
            Write($"{name}.crt", authority.CertificatePem);
            Write($"{name}.key", authority.Key.ToPem());
        }

        Write("sa.key", Tokens.ToPem());
        Write("sa.pub", Tokens.PublicKeyPem());
    }

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void Read_AllOfIt_BecomesTheSigners()
    {
        var import = Read();
        Assert.Empty(import.Problems);
        var old = new EncryptionKey("key1", EncryptionProvider.Aescbc, new byte[32]);

        var signers = import.ToSigners([old], Settings, TimeProvider.System);

        Assert.All([("ca.crt", signers.Cluster), ("etcd/ca.crt", signers.Etcd), ("front-proxy-ca.crt", signers.FrontProxy)], pair =>
            Assert.Equal(File.ReadAllText(Path.Combine(_directory, pair.Item1)), pair.Item2.Active.CertificatePem)
        );
        Assert.Equal(Tokens.PublicKeyPem(), signers.ServiceAccounts.PublicBundle);
        Assert.Equal([signers.Encryption.Active, old], signers.Encryption.All);
        Assert.Equal(EncryptionProvider.Secretbox, signers.Encryption.Active.Provider);
        Assert.Contains(
            "- aescbc:\n      keys:\n      - name: key1\n",
            EncryptionConfiguration.Render(SignerSet.FromJson(signers.ToJson()).Encryption),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("ca.crt ca.key", "/ca.crt and ca.key: do not exist")]
    [InlineData("etcd/ca.crt etcd/ca.key", "/etcd/ca.crt and etcd/ca.key: do not exist")]
    [InlineData("front-proxy-ca.crt front-proxy-ca.key", "/front-proxy-ca.crt and front-proxy-ca.key: do not exist")]
    [InlineData("ca.key", "external signing")]
    [InlineData("sa.key", "/sa.key: does not exist")]
    public void Read_WithoutAPart_NamesIt(string files, string expected)
    {
        foreach (var file in files.Split(' '))
            File.Delete(Path.Combine(_directory, file));

        Assert.Contains(expected, Assert.Single(Read().Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void Read_EmptyDirectory_NamesEveryPart()
    {
        foreach (var file in Directory.EnumerateFiles(_directory, "*", SearchOption.AllDirectories))
            File.Delete(file);

        Assert.Equal(4, Read().Problems.Count);
    }

    [Fact]
    public void Read_NoDirectory_SaysSo() =>
        Assert.Contains(
            "not a directory",
            Assert.Single(KubeadmPkiReader.Read(_directory + "/no", Now).Problems),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("sa.key", "from another cluster")]
    [InlineData("etcd/ca.key", "not that of authority")]
    public void Read_AnotherClustersKey_SaysSo(string file, string expected)
    {
        Write(file, PrivateKey.Create(KeyAlgorithm.Rsa2048).ToPem());

        Assert.Contains(expected, Assert.Single(Read().Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void Read_KeysThatOthersRead_AreTaken()
    {
        foreach (var key in new[] { "sa.key", "ca.key" })
            File.SetUnixFileMode(Path.Combine(_directory, key), FileModes.Secret | UnixFileMode.GroupRead);

        Assert.Empty(Read().Problems);
    }

    [Fact]
    public void Read_OlderKeysOfTokens_AreStillAccepted()
    {
        var older = PrivateKey.Create(KeyAlgorithm.Rsa2048).PublicKeyPem();
        Write("sa.pub", Tokens.PublicKeyPem() + older);

        var import = Read();

        Assert.Empty(import.Problems);
        Assert.Equal([older.Trim()], import.ServiceAccounts!.RetiredPublicKeys.Select(key => key.Trim()));
    }

    [Fact]
    public void Read_NoPublicKeyFile_IsMadeOfTheKey()
    {
        File.Delete(Path.Combine(_directory, "sa.pub"));

        Assert.Empty(Read().Problems);
    }

    /// <summary>
    /// As kubeadm made them before 1.19: what such an authority signs still says which key signed it, or a successor of its name would be
    /// mistaken for it.
    /// </summary>
    [Fact]
    public void Read_AuthorityWithoutSubjectKeyIdentifier_IsTakenAndSigns()
    {
        var key = PrivateKey.Create(KeyAlgorithm.Rsa2048);
        var request = key.Request(new X500DistinguishedName("CN=kubernetes"));
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, critical: true));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.DigitalSignature, critical: true)
        );
        using var certificate = request.Create(request.SubjectName, key.Generator(), Now.AddDays(-1), Now.AddDays(30), [1, 2, 3]);
        Write("ca.crt", certificate.ExportCertificatePem());
        Write("ca.key", key.ToPem());

        var import = Read();

        Assert.Empty(import.Problems);
        var authority = import.ToSigners([], Settings, TimeProvider.System).Cluster.Active;
        var spec = new LeafSpec
        {
            Name = "apiserver",
            Issuer = CaKind.Cluster,
            CommonName = "kube-apiserver",
            Use = LeafKeyUsage.Server,
            Names = ["10.0.0.9"],
        };
        using var leaf = LeafSigner.Sign(spec, PrivateKey.Create(KeyAlgorithm.EcdsaP256).PublicKey, authority, TimeSpan.FromDays(1), Now);
        var identifier = leaf.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().Single().KeyIdentifier!.Value;
        Assert.Equal(new X509SubjectKeyIdentifierExtension(certificate.PublicKey, critical: false).SubjectKeyIdentifierBytes, identifier);
        using var successor = CaKeyPair
            .Create(CaKind.Cluster, KeyAlgorithm.EcdsaP256, TimeSpan.FromDays(1), TimeProvider.System)
            .Certificate;
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.CustomTrustStore.AddRange(new[] { successor, authority.Certificate });
        Assert.True(chain.Build(leaf));
    }

    private ImportedClusterKeys Read() => KubeadmPkiReader.Read(_directory, Now);

    private static CaKeyPair RsaAuthority(CaKind kind) =>
        CaKeyPair.Create(kind, KeyAlgorithm.Rsa2048, TimeSpan.FromDays(30), TimeProvider.System);

    private void Write(string name, string content) => AtomicFile.Write(Path.Combine(_directory, name), content, FileModes.Secret);
}

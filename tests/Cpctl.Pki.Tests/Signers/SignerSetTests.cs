using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Tests.Signers;

[Trait("Category", "Unit")]
public sealed class SignerSetTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void Json_RoundTrip_KeepsEverything()
    {
        var original = _node.Signers;
        var rotating = new SignerSet
        {
            ClusterId = original.ClusterId,
            Cluster = new CaKeyRing
            {
                Active = original.Cluster.Active,
                Next = original.Etcd.Active,
                Retired = [original.FrontProxy.Active],
            },
            Etcd = original.Etcd,
            FrontProxy = original.FrontProxy,
            ServiceAccounts = new ServiceAccountKeys
            {
                Active = original.ServiceAccounts.Active,
                RetiredPublicKeys = [original.Etcd.Active.Key.PublicKeyPem()],
            },
            Encryption = new EncryptionKeys
            {
                Active = original.Encryption.Active,
                Next = EncryptionKey.Create(
                    new PkiSettings
                    {
                        Endpoint = "",
                        EncryptionProvider = EncryptionProvider.Aesgcm,
                        EncryptedResources = ["pods", "configmaps"],
                    },
                    _node.Time
                ),
                Retired = [EncryptionKey.Create(new PkiSettings { Endpoint = "" }, _node.Time)],
            },
        };

        var json = rotating.ToJson();

        Assert.Equal(json, SignerSet.FromJson(json).ToJson());
        Assert.Equal(3, SignerSet.FromJson(json).Cluster.Trusted.Count());
        Assert.Equal(3, SignerSet.FromJson(json).Encryption.All.Count());
        Assert.Equal(["configmaps", "pods"], SignerSet.FromJson(json).Encryption.Next!.Resources);
    }

    /// <summary>An earlier cpctl refuses what it would cut short.</summary>
    [Theory]
    [InlineData("", false, 1)]
    [InlineData("pods", false, 2)]
    [InlineData("pods", true, 3)]
    public void Json_OfEncryptionKeys_HasTheOldestFormatThatSaysAll(string resources, bool isKms, int version)
    {
        var settings = new PkiSettings
        {
            Endpoint = "",
            EncryptedResources = resources.Split(' ', StringSplitOptions.RemoveEmptyEntries),
            Kms = isKms ? new KmsSpec { Name = "vault", Endpoint = "unix:///run/kms/plugin.sock" } : null,
        };
        var signers = _node.Signers.With(new EncryptionKeys { Active = EncryptionKey.CreateNext(settings, _node.Time) });

        var json = signers.ToJson();

        Assert.Equal(version, JsonNode.Parse(json)!["version"]!.GetValue<int>());
        var read = SignerSet.FromJson(json).Encryption.Active;
        Assert.Equal((settings.Kms, signers.Encryption.Active.Name), (read.Kms, read.Name));
    }

    /// <summary>Nobody can say yet whether the plugin answers.</summary>
    [Fact]
    public void Create_WithAKms_BeginsWithAKeyOfItsOwn()
    {
        var settings = new PkiSettings
        {
            Endpoint = "",
            Kms = new KmsSpec { Name = "vault" },
        };

        Assert.Null(SignerSet.Create(settings, TimeProvider.System).Encryption.Active.Kms);
    }

    [Fact]
    public void Save_ThenTryLoad_GivesTheSameAndIsPrivate()
    {
        Assert.Null(SignerSet.TryLoad(_node.Paths));
        Assert.True(_node.Signers.Save(_node.Paths));
        Assert.False(_node.Signers.Save(_node.Paths));

        Assert.Equal(_node.Signers.ToJson(), SignerSet.TryLoad(_node.Paths)!.ToJson());
        Assert.Equal(FileModes.Secret, File.GetUnixFileMode(_node.Paths.SignersFile));
    }

    [Fact]
    public void FromJson_OfAnyPrefix_ThrowsCryptographicException()
    {
        var json = _node.Signers.ToJson();

        for (var length = 0; length < json.Length - 2; length += 97)
            Assert.Throws<CryptographicException>(() => SignerSet.FromJson(json.AsSpan(0, length)));
    }

    [Fact]
    public void ToString_OfAnythingWithAKey_ShowsNoSecret()
    {
        var signers = _node.Signers;
        string[] shown =
        [
            signers.ToString(),
            signers.Cluster.Active.ToString(),
            signers.Cluster.Active.Key.ToString(),
            signers.Encryption.Active.ToString(),
        ];

        var secret = Convert.ToBase64String(signers.Encryption.Active.Secret);
        Assert.All(shown, text => Assert.DoesNotContain("PRIVATE", text));
        Assert.All(shown, text => Assert.DoesNotContain(secret, text));
    }

    [Fact]
    public void Create_Authority_IsBackdatedForSkewAndLivesAsLongAsAsked()
    {
        var certificate = _node.Signers.Cluster.Active.Certificate;

        Assert.Equal(_node.Time.GetUtcNow() - CaKeyPair.ClockSkew, new DateTimeOffset(certificate.NotBefore));
        Assert.Equal(_node.Time.GetUtcNow() + TimeSpan.FromHours(87600), new DateTimeOffset(certificate.NotAfter));
        Assert.Equal("CN=kubernetes", certificate.Subject);
    }

    [Fact]
    public async Task Pin_OfAuthority_IsWhatKubeadmsDocumentationComputesWithOpenSsl()
    {
        _node.Ensure();
        var key = Path.Combine(_node.Paths.Root, "key.der");

        // openssl x509 -pubkey -in ca.crt | openssl pkey -pubin -outform der | openssl dgst -sha256 -hex
        var pem = Path.Combine(_node.Paths.Root, "key.pem");
        await File.WriteAllTextAsync(
            pem,
            await OpenSsl.RunAsync("x509", "-noout", "-pubkey", "-in", _node.PkiFile("ca.crt")),
            TestContext.Current.CancellationToken
        );
        await OpenSsl.RunAsync("pkey", "-pubin", "-in", pem, "-outform", "der", "-out", key);
        var digest = await OpenSsl.RunAsync("dgst", "-sha256", "-hex", key);

        Assert.EndsWith(_node.Signers.Cluster.Active.Pin.Value["sha256:".Length..], digest.Trim());
    }
}

using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Fuzzing;
using Cpctl.NodeLocal;
using Cpctl.Pki.Import;
using Cpctl.Pki.Inspection;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Rotation.Hooks;
using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;
using Cpctl.Pki.Tests.Rotation.Hooks;

namespace Cpctl.Pki.Tests.Fuzz;

/// <summary>The fuzz targets of the PKI project: every parser of keys, certificates, certificate requests and their API objects.</summary>
internal sealed class PkiReaders : IDisposable
{
    private const string Serial = "0123456789abcdef";

    private readonly TestNode _node = new(new PkiSettings { Endpoint = "lb.example:6443", KeyAlgorithm = KeyAlgorithm.EcdsaP256 });
    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly SealingKey _sealing;

    public PkiReaders()
    {
        _node.Ensure();
        _sealing = SealingKey.LoadOrCreate(_node.Paths);
    }

    private SignerSet Signers => _node.Signers;

    private DateTimeOffset Now => _node.Time.GetUtcNow();

    public void Dispose()
    {
        _node.Dispose();
        _key.Dispose();
    }

    public IReadOnlyList<FuzzedReader> All()
    {
        var authority = Signers.Cluster.Active;
        var leaf = File.ReadAllText(_node.PkiFile("apiserver.crt"));
        var leafKey = File.ReadAllText(_node.PkiFile("apiserver.key"));
        var (pairs, kubeconfig) = (
            FuzzedReader.Texts(leaf + leafKey, authority.CertificatePem, leafKey),
            File.ReadAllText(_node.Paths.AdminKubeconfig)
        );
        var boxes = new Dictionary<string, byte[]>(StringComparer.Ordinal)
        {
            ["cp1"] = SealedBox.Seal("content"u8, _sealing.PublicKey, Signers.ClusterId, "cp1"),
        };
        var signers = new Secret
        {
            Metadata = new ObjectMeta
            {
                Name = "signers",
                Annotations = new Dictionary<string, string>(StringComparer.Ordinal)
                {
                    [WellKnownNames.SignedBoxesAnnotation] = SignersSecretSignature.Sign(Signers, boxes).ToText(),
                },
            },
            Data = boxes,
        };
        return
        [
            new("certificates of a file", [.. pairs, .. FuzzedReader.Texts(kubeconfig, Yaml.Read(kubeconfig)!.ToJsonString())], input =>
                Assert.NotNull(
                    new PkiFileInspector(Now, AuthorityBundle.Read(authority.CertificatePem)).Inspect(Write("inspected.crt", input))
                )
            )
            {
                IsSlow = true,
            },
            new("certificate", FuzzedReader.Texts(authority.CertificatePem, leaf), UseCertificate, typeof(CryptographicException)),
            new("authority brought", FuzzedReader.Texts(authority.CertificatePem, authority.Key.ToPem()), input =>
            {
                var isKey = Encoding.ASCII.GetString(input).Contains("PRIVATE", StringComparison.Ordinal);
                Write("brought/ca.crt", isKey ? Encoding.UTF8.GetBytes(authority.CertificatePem) : input);
                Write("brought/ca.key", isKey ? input : Encoding.UTF8.GetBytes(authority.Key.ToPem()));
                _ = CaDirectoryReader.Read(Path.Combine(_node.Paths.Root, "brought"), Now);
            }) { IsSlow = true },
            new(
                "signers on disk",
                [FuzzSeed.Of(Signers.ToJson())],
                input => SignerSet.FromJson(input).ToJson(),
                typeof(CryptographicException)
            ),
            new(
                "sealed box",
                [FuzzSeed.Of(boxes["cp1"])],
                input =>
                {
                    _ = SealedBox.RecipientKeyOf(input);
                    _ = SealedBox.Open(input, _sealing, Signers.ClusterId, "cp1");
                },
                typeof(CryptographicException)
            ),
            new(
                "published signers",
                Secrets(signers),
                input =>
                {
                    if (Parsed(input) is { } secret)
                        _ = SignersSecretStore.Open(secret, "cp1", _sealing, Signers);
                },
                typeof(CryptographicException),
                typeof(InvalidDataException)
            ),
            new(
                "bootstrap token",
                Secrets(BootstrapTokenSecret.Create(BootstrapToken.TryParse($"abcdef.{Serial}")!, NodeRole.Worker, Now, "one")),
                input =>
                {
                    if (Parsed(input) is { } secret)
                        _ = BootstrapTokenSecret.Read(secret);
                }
            ),
            new("token of a service account", Secrets(TokenSecret()), input =>
            {
                if (Parsed(input) is { } secret && LegacyServiceAccountToken.Of(secret) is { } token)
                    _ = token.IsSignedBy(ServiceAccountPublicKey.FromPem(Signers.ServiceAccounts.Active.ToPem()));
            }) { Kept = ["""{"metadata":{"name":"t","namespace":"a"},"type":"kubernetes.io/service-account-token","data":{"token":"ZTMwLmV5SnBjM01pT2lKcmRXSmxjbTVsZEdWekwzTmxjblpwWTJWaFkyUF9kVzUwSW4wLkFBQUE="}}"""] },
            new("request to join", [FuzzSeed.Of(RequestInfo())], input => Decide(
                    new CertificateSigningRequestSpec
                    {
                        Request = Encoding.ASCII.GetBytes(Signed(input)),
                        SignerName = "cpctl.dev/node",
                        Usages = ["digital signature", "client auth"],
                        Username = "system:bootstrap:abcdef",
                        Groups = ["system:bootstrappers"],
                    }
                )) { IsSlow = true },
            new("request to join, unsigned", FuzzedReader.Texts(Signed(RequestInfo())), input =>
                Decide(new CertificateSigningRequestSpec { Request = input, Usages = ["digital signature", "client auth"] })
            ),
            new("encryption configuration", FuzzedReader.Texts(EncryptionConfiguration.Render(Signers.Encryption)), input =>
                EncryptionConfigReader.Parse("encryption.yaml", Text(input))
            ),
            new(
                "cluster-info",
                FuzzedReader.Texts(ClusterInfo.Of("kubernetes", "lb:6443", authority.CertificatePem, Signers.ClusterId).ToJsonString()),
                UseClusterInfo
            ),
            new(
                "key of a token",
                FuzzedReader.Texts(Signers.ServiceAccounts.Active.ToPem()),
                input => ServiceAccountPublicKey.FromPem(Text(input)),
                typeof(CryptographicException)
            ),
            new(
                "chain of a server",
                FuzzedReader.Texts(leaf + authority.CertificatePem),
                UseServerChain,
                typeof(CpctlException),
                typeof(CryptographicException)
            )
            {
                IsSlow = true,
            },
            new("pin", FuzzedReader.Texts(authority.Pin.Value), input =>
                _ = AuthorityPin.TryParse(Text(input), out var pin) ? pin.Value : ""
            ),
        ];
    }

    private static string Text(byte[] input) => Encoding.UTF8.GetString(input);

    private static FuzzSeed[] Secrets(Secret secret) => [FuzzSeed.Of(JsonSerializer.SerializeToUtf8Bytes(secret, ApiJson.Default.Secret))];

    /// <summary>Parses a Secret as the API client does; null unless it is an object with metadata.</summary>
    private static Secret? Parsed(byte[] input)
    {
        try
        {
            return JsonSerializer.Deserialize(input, ApiJson.Default.Secret) is { Metadata: not null } secret ? secret : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static void UseClusterInfo(byte[] input)
    {
        var wanted = ClusterInfo.Of("kubernetes", "other:6443", "-----BEGIN CERTIFICATE-----", Guid.Empty);
        try
        {
            if (JsonSerializer.Deserialize(input, ApiJson.Default.ConfigMap) is { Metadata: not null } info)
                _ = ClusterInfo.Repair(info, wanted, ownAuthorities: false);
        }
        catch (JsonException)
        {
            // The client refuses it.
        }
    }

    private Secret TokenSecret()
    {
        var claims =
            """{"iss":"kubernetes/serviceaccount","kubernetes.io/serviceaccount/namespace":"a","kubernetes.io/serviceaccount/secret.name":"t"}""";
        return LegacyServiceAccountTokenTests.Secret(
            LegacyServiceAccountTokenTests.Token(claims, Signers.ServiceAccounts.Active),
            "t",
            "a"
        );
    }

    private string Write(string name, byte[] content)
    {
        var file = Path.Combine(_node.Paths.Root, name);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllBytes(file, content);
        return file;
    }

    private void UseCertificate(byte[] input)
    {
        foreach (var certificate in AuthorityBundle.Read(Text(input)))
        {
            _ = CertificateSummary.Of(certificate, TimeSpan.FromDays(30));
            _ = CertificateDefectFinder.Of(certificate, "a", Now).ToList();
            _ = SubjectAltNameNormalizer.Of(certificate);
        }
    }

    /// <summary>
    /// Verifies a fuzzed server certificate chain against the pinned CA. Input without certificates is skipped, because TLS would reject it
    /// first.
    /// </summary>
    private void UseServerChain(byte[] input)
    {
        var presented = AuthorityBundle.Read(Text(input));
        if (presented.Count == 0)
            return;
        try
        {
            _ = PinnedChainCheck.Verify("lb.example", 6443, presented, Signers.Cluster.Active.Pin);
        }
        catch (CryptographicException e)
        {
            Assert.Fail(e.ToString());
        }
    }

    private void Decide(CertificateSigningRequestSpec spec)
    {
        var request = new CertificateSigningRequest
        {
            Metadata = new ObjectMeta { Name = "a" },
            Spec = spec,
        };
        _ = JoinRequestPolicy.Decide(new JoinPolicyInputs { Request = request, Now = Now });
        _ = KubeletCsrApprovalPolicy.Decide(
            new JoinPolicyInputs
            {
                Request = request with { Spec = spec with { Username = "cpctl:agent:w1", Groups = [LeafCatalog.WorkersGroup] } },
                Now = Now,
            }
        );
    }

    /// <summary>Returns the DER body of a join's certificate request, without its signature.</summary>
    private byte[] RequestInfo()
    {
        var pem = NodeCsrBuilder.Create(
            "cp4",
            "10.0.0.14",
            NodeRole.ControlPlane,
            PrivateKey.FromPem(_key.ExportPkcs8PrivateKeyPem()),
            _sealing.PublicKey
        );
        var der = Convert.FromBase64String(pem[PemEncoding.Find(pem).Base64Data]);
        return new AsnReader(der, AsnEncodingRules.DER).ReadSequence().PeekEncodedValue().ToArray();
    }

    /// <summary>Signs an arbitrary certificate request body, as any holder of a join token could.</summary>
    private string Signed(byte[] info)
    {
        var writer = new AsnWriter(AsnEncodingRules.BER);
        using (writer.PushSequence())
        {
            writer.WriteEncodedValue(IsOneValue(info) ? info : RequestInfo());
            using (writer.PushSequence())
                writer.WriteObjectIdentifier("1.2.840.10045.4.3.2");
            writer.WriteBitString(_key.SignData(info, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence));
        }

        return PemEncoding.WriteString("CERTIFICATE REQUEST", writer.Encode());
    }

    private static bool IsOneValue(byte[] bytes)
    {
        try
        {
            _ = AsnDecoder.ReadEncodedValue(bytes, AsnEncodingRules.BER, out _, out _, out var consumed);
            return consumed == bytes.Length;
        }
        catch (AsnContentException)
        {
            return false;
        }
    }
}

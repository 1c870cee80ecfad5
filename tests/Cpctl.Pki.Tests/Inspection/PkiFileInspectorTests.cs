using System.Security.Cryptography.X509Certificates;
using Cpctl.NodeLocal;
using Cpctl.Pki.Inspection;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Tests.Inspection;

[Trait("Category", "Unit")]
public sealed class PkiFileInspectorTests : IDisposable
{
    private readonly TestNode _node = new();

    public PkiFileInspectorTests() => _node.Ensure();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void Inspect_APairOfOurs_IsGoodAndDescribed()
    {
        var found = Inspect(_node.ServerCertificate, _node.Signers.Cluster.Active);

        Assert.Equal(("key pair", 0), (found.Kind, found.Defects.Count));
        Assert.Equal(["certificate", "issuer 1"], found.Certificates.Select(certificate => certificate.Place));
        Assert.Equal(
            (true, false, "ECDSA-P256", LeafKeyUsage.Server),
            (found.Certificates[0].HasItsKey, found.Certificates[0].IsAuthority, found.Certificates[0].Key, found.Certificates[0].Uses)
        );
        Assert.True(found.Certificates[1].IsAuthority);
    }

    [Theory]
    [InlineData("etc/kubernetes/admin.conf", "kubeconfig", 2)]
    [InlineData("etc/kubernetes/pki/ca.crt", "certificate", 1)]
    [InlineData("etc/kubernetes/pki/apiserver.key", "private key", 0)]
    [InlineData("etc/kubernetes/pki/sa.pub", "public key", 0)]
    [InlineData("var/lib/kubelet/pki/kubelet.crt", "key pair", 1)]
    public void Inspect_EveryKindOfFile_NamesIt(string path, string kind, int certificates)
    {
        var found = Inspect(_node.Paths.At(path));
        Assert.Equal((kind, certificates, 0), (found.Kind, found.Certificates.Count, found.Defects.Count));
    }

    [Fact]
    public void Inspect_AKubeconfigWithFiles_FollowsThem()
    {
        // Kubeconfigs of components name files as seen on the node: here they are elsewhere.
        var path = _node.Paths.SchedulerKubeconfig;
        File.WriteAllText(path, File.ReadAllText(path).Replace("/etc/kubernetes/pki", "pki", StringComparison.Ordinal));

        var found = Inspect(path);

        Assert.Empty(found.Defects);
        Assert.Equal(
            ["user system:kube-scheduler, certificate", "cluster kubernetes, certificate"],
            found.Certificates.Select(certificate => certificate.Place)
        );
        Assert.True(found.Certificates[0].HasItsKey);
    }

    /// <summary>How each fault of the API server's pair is planted, and a part of the message.</summary>
    private static readonly Dictionary<string, (Action<TestNode> Plant, string Message)> Faults = new(StringComparer.Ordinal)
    {
        ["empty"] = (n => File.WriteAllText(n.ServerCertificate, ""), "the file is empty"),
        ["garbage"] = (n => File.WriteAllBytes(n.ServerCertificate, [0xff, 0xfe, 0, 1, 2]), "neither PEM nor a kubeconfig"),
        ["truncated"] = (
            n => TestNode.Edit(n.ServerCertificate, pem => pem[..200] + "\n-----END CERTIFICATE-----\n"),
            "damaged or truncated"
        ),
        ["mismatched"] = (
            n => File.WriteAllText(n.ServerKey, PrivateKey.Create(n.Settings.KeyAlgorithm).ToPem()),
            "the key does not belong to the certificate"
        ),
        ["broken-key"] = (
            n => File.WriteAllText(n.ServerKey, "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n"),
            "the private key is unreadable"
        ),
        ["exposed"] = (n => File.SetUnixFileMode(n.ServerKey, FileModes.Public), "its mode 0644 lets other users"),
        ["expired"] = (n => n.Time.Advance(TimeSpan.FromDays(366)), "certificate: expired at"),
        ["not-yet-valid"] = (n => n.Time.AdjustTime(n.Time.GetUtcNow() - TimeSpan.FromDays(1)), "certificate: not valid before"),
        ["wrong-chain"] = (
            n => TestNode.Edit(n.ServerCertificate, pem => TestNode.FirstOf(pem) + n.Signers.Etcd.Active.CertificatePem),
            "not signed by the certificate that follows it"
        ),
    };

    public static TheoryData<string> FaultNames => [.. Faults.Keys];

    [Theory]
    [MemberData(nameof(FaultNames))]
    public void Inspect_ABadFile_SaysWhatIsWrong(string fault)
    {
        Faults[fault].Plant(_node);
        AssertDefect(Faults[fault].Message, Inspect(_node.ServerCertificate));
    }

    [Fact]
    public void Inspect_AgainstAnotherAuthority_IsNotSigned() =>
        AssertDefect("not signed by any of the given CAs", Inspect(_node.ServerCertificate, _node.Signers.Etcd.Active));

    [Fact]
    public void Inspect_AKubeconfigWithoutItsFile_NamesTheField()
    {
        File.Delete(_node.PkiFile("scheduler.crt"));
        AssertDefect("client-certificate", Inspect(_node.Paths.SchedulerKubeconfig));
    }

    [Fact]
    public void Inspect_AKubeconfigWithDamagedData_NamesTheField()
    {
        var path = _node.Paths.AdminKubeconfig;
        TestNode.Edit(path, text => text.Replace("client-certificate-data: ", "client-certificate-data: ....", StringComparison.Ordinal));
        AssertDefect("client-certificate-data is not base64", Inspect(path));
    }

    [Fact]
    public void Inspect_WhateverItFinds_ShowsNoKey()
    {
        var secret = File.ReadAllLines(_node.ServerKey)[1];
        Assert.DoesNotContain(
            secret,
            string.Join(
                '\n',
                Directory
                    .EnumerateFiles(_node.Paths.KubernetesDirectory, "*", SearchOption.AllDirectories)
                    .Select(file => System.Text.Json.JsonSerializer.Serialize(Inspect(file)))
            ),
            StringComparison.Ordinal
        );
    }

    private static void AssertDefect(string expected, PkiFileReport report) =>
        Assert.Contains(report.Defects, defect => defect.Contains(expected, StringComparison.Ordinal));

    private PkiFileReport Inspect(string path, CaKeyPair? authority = null)
    {
        X509Certificate2Collection? authorities = authority is null ? null : [authority.Certificate];
        return new PkiFileInspector(_node.Time.GetUtcNow(), authorities).Inspect(path);
    }
}

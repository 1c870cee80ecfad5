using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Api.Tests.Contract.Configuration.Rules;

[Trait("Category", "Unit")]
public sealed class PemCertificatesTests
{
    [Fact]
    public void AreIn_TextThatProgramsInGoSkip_IsRefused()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=ca", key, HashAlgorithmName.SHA256);
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(100));
        var pem = certificate.ExportCertificatePem();

        Assert.True(PemCertificates.AreIn(pem));
        Assert.True(PemCertificates.AreIn($"# Ours\n{pem}\n\n{pem}\n"));
        Assert.True(PemCertificates.AreIn(pem.ReplaceLineEndings("\r\n")));

        // Folded by YAML, and indented.
        Assert.False(PemCertificates.AreIn(pem.ReplaceLineEndings(" ")));
        Assert.False(PemCertificates.AreIn($"{pem}\n  {pem.ReplaceLineEndings("\n  ")}\n"));
        Assert.False(PemCertificates.AreIn(""));
    }
}

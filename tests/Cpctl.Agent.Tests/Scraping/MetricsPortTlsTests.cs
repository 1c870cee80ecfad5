using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Agent.Scraping;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Agent.Tests.Scraping;

[Trait("Category", "Unit")]
public sealed class MetricsPortTlsTests
{
    [Theory]
    [InlineData("CN=alice", "alice", "system:authenticated")]
    [InlineData("O=b, O=a, CN=alice", "alice", "a,b,system:authenticated")]
    [InlineData("CN=alice, CN=admin", "alice", "system:authenticated")] // the string lists the last encoded name first
    public void Holder_OfASubject_IsWhomApiServersSee(string subject, string user, string groups)
    {
        var holder = HolderOf(new X500DistinguishedName(subject));

        Assert.Equal(user, holder!.Username);
        Assert.Equal(groups, string.Join(',', holder.Groups!));
    }

    [Fact]
    public void Holder_SeveralNamesInOnePart_IsNobody()
    {
        var subject = new AsnWriter(AsnEncodingRules.DER);
        using (subject.PushSequence())
        using (subject.PushSetOf())
        {
            foreach (var (type, text) in new[] { ("2.5.4.3", "alice"), ("2.5.4.10", "a") })
            {
                using (subject.PushSequence())
                {
                    subject.WriteObjectIdentifier(type);
                    subject.WriteCharacterString(UniversalTagNumber.UTF8String, text);
                }
            }
        }

        Assert.Null(HolderOf(new X500DistinguishedName(subject.Encode())));
    }

    private static UserInfo? HolderOf(X500DistinguishedName subject)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest(subject, key, HashAlgorithmName.SHA256).CreateSelfSigned(
            DateTimeOffset.UnixEpoch,
            DateTimeOffset.UnixEpoch.AddYears(1)
        );
        return MetricsPortTls.Holder(certificate);
    }
}

using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract;

namespace Cpctl.KubeClient.Access;

/// <summary>
/// CAs that are trust anchors whether or not they are roots. Trusting an intermediate trusts what it signed, but nothing else under its
/// root. Kubernetes and etcd verify this way; .NET by default follows every chain to a root.
/// </summary>
public sealed class TrustAnchors(X509Certificate2Collection authorities)
{
    private const X509ChainStatusFlags Unrooted = X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot;

    private static readonly Lazy<TrustAnchors> OfMachine = new(() => new(SystemCaCertificates.Read(Environment.GetEnvironmentVariable)));

    /// <exception cref="CryptographicException">The PEM is malformed.</exception>
    public static TrustAnchors FromPem(string pem) => PureCalls.Current.Call(pem, Parse);

    private static TrustAnchors Parse(string pem)
    {
        var authorities = new X509Certificate2Collection();
        authorities.ImportFromPem(pem);
        return new TrustAnchors(authorities);
    }

    /// <summary>The system's CAs, for servers outside the cluster. The first call reads them, which takes a tenth of a second.</summary>
    public static TrustAnchors OfSystem() => OfMachine.Value;

    /// <summary>Returns the CAs in the given PEM, or the system's CAs if the PEM is null.</summary>
    /// <exception cref="CryptographicException">The PEM is malformed.</exception>
    public static TrustAnchors FromPemOrSystem(string? pem) => pem is null ? OfSystem() : FromPem(pem);

    public TrustAnchors With(X509Certificate2Collection others) => new([.. authorities, .. others]);

    /// <summary>Requires a server certificate from these CAs that matches the requested host name.</summary>
    public SslClientAuthenticationOptions ClientOptions() =>
        new() { CertificateChainPolicy = Policy(), RemoteCertificateValidationCallback = Validate };

    /// <summary>Requires a client certificate from these CAs.</summary>
    public SslServerAuthenticationOptions ServerOptions() =>
        new()
        {
            ClientCertificateRequired = true,
            CertificateChainPolicy = Policy(),
            RemoteCertificateValidationCallback = Validate,
        };

    /// <summary>
    /// Whether a certificate chains to one of these CAs, directly or through the presented ones, and the chain is valid now.
    /// </summary>
    /// <param name="presented">The intermediates sent with the certificate; null for none.</param>
    public bool Trusts(X509Certificate2 certificate, X509Certificate2Collection? presented = null) =>
        Network.Current.Verify([certificate, .. presented ?? []], authorities, () => ReachesAnchor(certificate, presented, Unrooted));

    /// <summary>Whether a certificate chains to one of these CAs, even if it is expired or not yet valid.</summary>
    public bool Signed(X509Certificate2 certificate) =>
        ReachesAnchor(certificate, presented: null, Unrooted | X509ChainStatusFlags.NotTimeValid);

    private bool ReachesAnchor(X509Certificate2 certificate, X509Certificate2Collection? presented, X509ChainStatusFlags forgiven)
    {
        using var chain = new X509Chain { ChainPolicy = Policy() };
        chain.ChainPolicy.VerificationTime = Network.Current.Time.GetUtcNow().LocalDateTime;
        chain.ChainPolicy.ExtraStore.AddRange(presented ?? []);
        try
        {
            chain.Build(certificate);
            return ReachesAnchor(chain, forgiven, mayBeLeaf: false);
        }
        catch (CryptographicException)
        {
            return false; // A key or an extension in it can't be read.
        }
    }

    /// <summary>Validates the peer's certificate chain. .NET has already checked the host name; a mismatch is among the errors.</summary>
    /// <exception cref="AuthenticationException">The certificate is not trusted. Returning false instead would hide the reason.</exception>
    private bool Validate(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (
            errors == SslPolicyErrors.None
            || (
                errors == SslPolicyErrors.RemoteCertificateChainErrors
                && chain is not null
                && ReachesAnchor(chain, Unrooted, mayBeLeaf: true)
            )
        )
        {
            return true;
        }
        var defects = chain?.ChainStatus.Select(status => status.Status).Distinct() ?? [];
        throw new AuthenticationException(
            $"The remote certificate is invalid: {errors}{string.Concat(defects.Select(defect => $", {defect}"))}"
        );
    }

    /// <summary>Whether the chain is valid up to one of these CAs; anything above that CA is ignored.</summary>
    /// <param name="mayBeLeaf">Whether to also trust a peer whose own certificate is one of the trust anchors, as Go's TLS does.</param>
    private bool ReachesAnchor(X509Chain chain, X509ChainStatusFlags forgiven, bool mayBeLeaf)
    {
        for (var index = 0; index < chain.ChainElements.Count; index++)
        {
            var element = chain.ChainElements[index];
            if (element.ChainElementStatus.Any(status => (status.Status & ~forgiven) != X509ChainStatusFlags.NoError))
                return false;

            if (
                (index > 0 || mayBeLeaf)
                && authorities.Any(authority => authority.RawDataMemory.Span.SequenceEqual(element.Certificate.RawDataMemory.Span))
            )
            {
                return true;
            }
        }

        return false;
    }

    private X509ChainPolicy Policy()
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(authorities);
        return policy;
    }
}

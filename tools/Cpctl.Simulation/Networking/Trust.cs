using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Cpctl.Simulation.Networking;

/// <summary>Verifies certificates in simulated time. Results are cached, because parsing and verifying cost a millisecond each.</summary>
internal static class Trust
{
    private const int MostCached = 4096;
    private const X509ChainStatusFlags Unrooted = X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot;

    private static readonly Dictionary<string, X509Certificate2Collection> Parsed = new(StringComparer.Ordinal);
    private static readonly Dictionary<string, (DateTime From, DateTime Until)> Verified = new(StringComparer.Ordinal);

    /// <summary>The certificates of a PEM file; none if it is missing. They are shared: do not change or dispose them.</summary>
    public static X509Certificate2Collection Read(string file) => Parse(File.Exists(file) ? File.ReadAllText(file) : "");

    /// <summary>Whether a chain, leaf first, leads to one of the CAs and is valid now. As in Go, the CA need not be a root.</summary>
    public static bool Verifies(X509Certificate2Collection chain, string authoritiesPem, DateTimeOffset now) =>
        Verifies(chain, Parse(authoritiesPem), now);

    /// <summary>Does the client's part of a TLS handshake: the product's own callback decides about the server's chain.</summary>
    /// <exception cref="AuthenticationException">The server has no certificate, or the client rejects it.</exception>
    public static void Check(X509Certificate2Collection? served, SslClientAuthenticationOptions tls, string name, DateTimeOffset now)
    {
        if (served is not { Count: > 0 })
            throw new AuthenticationException("Cannot determine the frame size or a corrupted frame was received.");

        using var chain = new X509Chain { ChainPolicy = tls.CertificateChainPolicy?.Clone() ?? new X509ChainPolicy() };
        chain.ChainPolicy.VerificationTime = now.LocalDateTime;
        chain.ChainPolicy.ExtraStore.AddRange(served.Skip(1).ToArray());
        var errors = served[0].MatchesHostname(name) ? SslPolicyErrors.None : SslPolicyErrors.RemoteCertificateNameMismatch;
        if (tls.CertificateChainPolicy is not { } policy || !Verifies(served, policy.CustomTrustStore, now))
        {
            errors |= SslPolicyErrors.RemoteCertificateChainErrors;

            // The callback reads the defects from the chain. Without a policy it would be built from the real machine's CAs.
            if (tls.CertificateChainPolicy is not null)
                chain.Build(served[0]);
        }

        if (!(tls.RemoteCertificateValidationCallback?.Invoke(tls, served[0], chain, errors) ?? errors == SslPolicyErrors.None))
            throw new AuthenticationException($"The remote certificate was rejected: {errors}");
    }

    private static X509Certificate2Collection Parse(string pem)
    {
        if (Parsed.TryGetValue(pem, out var certificates))
            return certificates;
        if (Parsed.Count > MostCached)
            Parsed.Clear();

        certificates = [];
        certificates.ImportFromPem(pem);
        return Parsed[pem] = certificates;
    }

    private static bool Verifies(X509Certificate2Collection presented, X509Certificate2Collection authorities, DateTimeOffset now)
    {
        if (presented.Count == 0 || authorities.Count == 0)
            return false;

        var anchors = authorities.Select(one => one.Thumbprint).ToList();
        var key = $"{string.Concat(presented.Select(one => one.Thumbprint))}/{string.Concat(anchors)}";
        if (Verified.TryGetValue(key, out var valid) && valid.From <= now.LocalDateTime && now.LocalDateTime < valid.Until)
            return true;
        if (Verified.Count > MostCached)
            Verified.Clear();

        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        chain.ChainPolicy.VerificationTime = now.LocalDateTime;
        chain.ChainPolicy.CustomTrustStore.AddRange(authorities);
        chain.ChainPolicy.ExtraStore.AddRange(presented);
        chain.Build(presented[0]);
        var path = new List<X509Certificate2>();
        foreach (var element in chain.ChainElements)
        {
            if (element.ChainElementStatus.Any(status => (status.Status & ~Unrooted) != X509ChainStatusFlags.NoError))
                return false;

            path.Add(element.Certificate);
            if (anchors.Contains(element.Certificate.Thumbprint))
            {
                Verified[key] = (path.Max(one => one.NotBefore), path.Min(one => one.NotAfter));
                return true;
            }
        }

        return false;
    }
}

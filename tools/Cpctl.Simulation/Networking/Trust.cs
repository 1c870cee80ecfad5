using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract;
using Cpctl.Pki.Signers;
using Cpctl.Simulation.Kernel;

namespace Cpctl.Simulation.Networking;

/// <summary>Verifies certificates in simulated time. Results are cached, because parsing and verifying cost a millisecond each.</summary>
internal static class Trust
{
    private const int MostCached = 4096;
    private const X509ChainStatusFlags Unrooted = X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot;

    private static readonly Dictionary<string, bool> Verified = new(StringComparer.Ordinal);

    /// <summary>The certificates of a PEM file; none if it is missing. They are shared: do not change or dispose them.</summary>
    public static X509Certificate2Collection Read(string file) =>
        FileCache.Get(file, static path => AuthorityBundle.Read(FileCache.Text(path) ?? ""));

    /// <summary>Whether a chain, leaf first, leads to one of the CAs and is valid now. As in Go, the CA need not be a root.</summary>
    public static bool Verifies(X509Certificate2Collection chain, string authoritiesPem, DateTimeOffset now) =>
        Verifies(chain, AuthorityBundle.Read(authoritiesPem), now);

    /// <summary>Does the client's part of a TLS handshake: the product's own callback decides about the server's chain.</summary>
    /// <exception cref="AuthenticationException">The server has no certificate, or the client rejects it.</exception>
    public static void Check(X509Certificate2Collection? served, SslClientAuthenticationOptions tls, string name, DateTimeOffset now)
    {
        if (served is not { Count: > 0 })
            throw new AuthenticationException("Cannot determine the frame size or a corrupted frame was received.");

        using var chain = new X509Chain { ChainPolicy = tls.CertificateChainPolicy?.Clone() ?? new X509ChainPolicy() };
        chain.ChainPolicy.VerificationTime = now.LocalDateTime;
        chain.ChainPolicy.ExtraStore.AddRange(served.Skip(1).ToArray());
        var hasName = PureCalls.Current.Call((Leaf: served[0], name), static pair => pair.Leaf.MatchesHostname(pair.name));
        var errors = hasName ? SslPolicyErrors.None : SslPolicyErrors.RemoteCertificateNameMismatch;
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

    /// <summary>Caches a verification, which depends on the time only by which of the certificates are valid.</summary>
    /// <param name="verifier">Keeps the product's results apart from the models'.</param>
    public static bool Cached(
        string verifier,
        X509Certificate2Collection chain,
        X509Certificate2Collection authorities,
        DateTimeOffset now,
        Func<bool> verify
    )
    {
        if (Verified.Count > MostCached)
            Verified.Clear();

        var time = now.LocalDateTime;
        var key = string.Concat(chain.Select(Describe).Append(verifier).Concat(authorities.Select(Describe)));
        return Verified.TryGetValue(key, out var result) ? result : Verified[key] = verify();

        string Describe(X509Certificate2 one) => one.Thumbprint + (one.NotBefore <= time && time < one.NotAfter ? "+" : "-");
    }

    private static bool Verifies(X509Certificate2Collection presented, X509Certificate2Collection authorities, DateTimeOffset now) =>
        presented.Count > 0
        && authorities.Count > 0
        && Cached("model", presented, authorities, now, () => Builds(presented, authorities, now));

    private static bool Builds(X509Certificate2Collection presented, X509Certificate2Collection authorities, DateTimeOffset now)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        chain.ChainPolicy.VerificationTime = now.LocalDateTime;
        chain.ChainPolicy.CustomTrustStore.AddRange(authorities);
        chain.ChainPolicy.ExtraStore.AddRange(presented);
        chain.Build(presented[0]);
        foreach (var element in chain.ChainElements)
        {
            if (element.ChainElementStatus.Any(status => (status.Status & ~Unrooted) != X509ChainStatusFlags.NoError))
                return false;
            if (authorities.Any(one => one.Thumbprint == element.Certificate.Thumbprint))
                return true;
        }

        return false;
    }
}

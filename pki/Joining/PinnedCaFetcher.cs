using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract;
using Cpctl.KubeClient;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Joining;

/// <summary>
/// Fetches a cluster's CA from its API server, and verifies it against a pin (the hash of the CA's public key). Sends nothing but the TLS
/// handshake.
/// </summary>
public static class PinnedCaFetcher
{
    /// <summary>Connects to an API server, and returns the CA in its TLS chain whose public key has the pinned hash.</summary>
    /// <param name="host">Name or address; the server's certificate must be for it.</param>
    /// <param name="pin">The CA's pin, from a place the user trusts.</param>
    /// <param name="timeout">The limit for the connection and the handshake together.</param>
    /// <exception cref="CpctlException">
    /// Exit code 4: the server does not answer, or not with TLS. Exit code 3: it does not match the pin; the message shows both hashes.
    /// </exception>
    public static async Task<X509Certificate2> FetchAuthorityAsync(
        string host,
        int port,
        AuthorityPin pin,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var presented = await PresentedChainAsync(host, port, timeout, cancellationToken);
        return PinnedChainCheck.Verify(host, port, presented, pin);
    }

    /// <summary>
    /// Returns the chain that a server presents in the TLS handshake, leaf first, without verifying it or sending any data.
    /// </summary>
    /// <exception cref="CpctlException">Exit code 4: the server did not answer in time, or not with TLS.</exception>
    public static async Task<X509Certificate2Collection> PresentedChainAsync(
        string host,
        int port,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        using var limit = new TimeoutToken(timeout, cancellationToken);
        var presented = new X509Certificate2Collection();
        try
        {
            await Network.Current.ProbeAsync(
                host,
                port,
                new SslClientAuthenticationOptions
                {
                    TargetHost = host,
                    EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
                    // Accept any certificate only to read it. PinnedChainCheck verifies it, and nothing is written to this connection.
                    RemoteCertificateValidationCallback = (_, certificate, chain, _) => Keep(presented, certificate, chain),
                },
                limit.Token
            );
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw Unreachable(host, port, $"no answer within {timeout.TotalSeconds:0} s", null);
        }
        catch (Exception e) when (e is SocketException or IOException or AuthenticationException && presented.Count == 0)
        {
            throw Unreachable(host, port, e.Message, e);
        }

        return presented;
    }

    private static bool Keep(X509Certificate2Collection presented, X509Certificate? certificate, X509Chain? chain)
    {
        // The certificates are copied, because the callback's own objects are disposed after it returns.
        if (certificate is not null)
            presented.Add(X509CertificateLoader.LoadCertificate(certificate.GetRawCertData()));

        foreach (var extra in chain?.ChainPolicy.ExtraStore ?? [])
            presented.Add(X509CertificateLoader.LoadCertificate(extra.RawDataMemory.Span));

        return true;
    }

    private static CpctlException Unreachable(string host, int port, string why, Exception? inner) =>
        new(
            ExitCode.Unreachable,
            $"the API server at {host}:{port} can't be reached",
            why,
            "Check the endpoint, and that this machine can reach it (routes, firewall, load balancer).",
            inner
        );
}

using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Signers;

namespace Cpctl.Bootstrap.Install.Endpoint;

/// <summary>Identifies the API server at an address, if any, by a TLS handshake. Trusts no certificate and sends no request.</summary>
internal static class EndpointProbe
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(3);

    /// <summary>
    /// Returns the CA that the server presents, as cpctl's API servers do, or else the server's own certificate. Null when no TLS handshake
    /// completes, as behind a load balancer without backends.
    /// </summary>
    public static async Task<X509Certificate2?> AuthorityAtAsync(string host, int port, CancellationToken cancellationToken)
    {
        try
        {
            var presented = await PinnedCaFetcher.PresentedChainAsync(host, port, Limit, cancellationToken);
            return presented.LastOrDefault(AuthorityBundle.IsAuthority) ?? presented.FirstOrDefault();
        }
        catch (CpctlException e) when (e.Code == ExitCode.Unreachable)
        {
            return null;
        }
    }
}

using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract;
using Cpctl.KubeClient.Access;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Joining;

/// <summary>Verifies a server's certificate chain against a host name and a pin (the hash of the expected CA's public key). Pure.</summary>
internal static class PinnedChainCheck
{
    /// <param name="presented">The chain that the server presented, starting with its own certificate.</param>
    internal static X509Certificate2 Verify(string host, int port, X509Certificate2Collection presented, AuthorityPin pin)
    {
        var authority = presented.FirstOrDefault(certificate =>
            AuthorityBundle.IsAuthority(certificate) && AuthorityPin.Of(certificate) == pin
        );
        if (authority is null)
            throw PinMismatch(host, port, presented, pin);

        var leaf = presented[0];
        if (!new TrustAnchors([authority]).Trusts(leaf, presented))
        {
            throw Refused(
                host,
                port,
                $"its certificate is not signed by the CA {pin} that it presents, or is not valid at this time",
                "Check this machine's clock, and whether something intercepts the connection."
            );
        }

        if (!leaf.MatchesHostname(host, allowWildcards: true, allowCommonName: false))
        {
            throw Refused(
                host,
                port,
                $"its certificate is not for {host}, only for {string.Join(", ", SubjectAltNameNormalizer.Of(leaf))}",
                "Use one of these names as the endpoint, or add the name to spec.certSANs."
            );
        }

        return authority;
    }

    private static CpctlException PinMismatch(string host, int port, X509Certificate2Collection presented, AuthorityPin pin)
    {
        var found = presented
            .Where(AuthorityBundle.IsAuthority)
            .Select(certificate => AuthorityPin.Of(certificate).Value)
            .Distinct(StringComparer.Ordinal)
            .ToList();
        return Refused(
            host,
            port,
            found.Count == 0
                ? $"expected a CA with {pin}, but the server presents none"
                : $"expected {pin}, but the server presents {string.Join(" and ", found)}",
            "Compare the hash with the output of `cpctl token create` on a control-plane node. "
                + "This may be another cluster, its CA may have been rotated, or something may intercept the connection. Nothing was sent."
        );
    }

    private static CpctlException Refused(string host, int port, string why, string remedy) =>
        new(ExitCode.Refused, $"the server at {host}:{port} is not the cluster to join", why, remedy);
}

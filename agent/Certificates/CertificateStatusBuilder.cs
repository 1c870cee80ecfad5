using Cpctl.Agent.Logging;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Leaves;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Certificates;

/// <summary>Logs newly issued certificates and builds the status of each certificate.</summary>
internal static class CertificateStatusBuilder
{
    /// <param name="leaves">The result of checking and renewing each leaf certificate.</param>
    /// <param name="authorities">The CAs that the node trusts.</param>
    /// <param name="renewedBy">Who signs this node's leaf certificates, one of <see cref="CertificateRenewers"/>.</param>
    public static IReadOnlyList<CertificateStatus> Of(
        IReadOnlyList<LeafCheckResult> leaves,
        IReadOnlyList<TrustedCaSummary> authorities,
        string renewedBy,
        ILogger logger
    )
    {
        foreach (var leaf in leaves.Where(leaf => leaf.Changed))
            AgentLog.CertificateIssued(logger, leaf.Name, leaf.Found.ToString(), leaf.NotAfter);

        return
        [
            .. leaves
                .Where(leaf => leaf.Certificate is not null)
                .Select(leaf => Status(leaf.Name, leaf.Path, leaf.Certificate!, renewedBy) with { SignedBy = leaf.SignedBy }),
            .. authorities.Select(authority => Status(authority.Name, authority.Path, authority.Certificate, renewedBy: null)),
        ];
    }

    private static CertificateStatus Status(string name, string path, CertificateSummary facts, string? renewedBy) =>
        new()
        {
            Name = name,
            Path = path,
            Subject = facts.Subject,
            Names = facts.Names,
            Issuer = facts.Issuer,
            NotBefore = facts.NotBefore,
            NotAfter = facts.NotAfter,
            RenewAt = facts.RenewAt,
            RenewedBy = renewedBy,
            Fingerprint = facts.Fingerprint,
        };
}

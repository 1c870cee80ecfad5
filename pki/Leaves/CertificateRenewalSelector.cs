using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Pki.Leaves;

/// <summary>Selects and validates the certificates that a user asks to renew, before anything is written. Pure.</summary>
internal static class CertificateRenewalSelector
{
    /// <param name="node">The node's name; null for every node.</param>
    /// <param name="name">The certificate's name; null for every certificate that agents renew.</param>
    /// <param name="nodes">The nodes, with the certificates that their agents report.</param>
    /// <returns>The nodes to ask, with the certificates each would renew.</returns>
    /// <exception cref="CpctlException">Exit code 2: there is no such node or certificate, or the certificate is a CA.</exception>
    public static IReadOnlyList<(string Node, IReadOnlyList<CertificateStatus> Certificates)> Select(
        string? node,
        string? name,
        IReadOnlyCollection<ControlPlaneNode> nodes
    )
    {
        var candidates = nodes
            .Where(other => other.Spec.Role == NodeRoles.ControlPlane)
            .OrderBy(other => other.Metadata.Name, StringComparer.Ordinal)
            .ToList();
        var asked = candidates.Where(other => node is null || other.Metadata.Name == node).ToList();
        if (asked.Count == 0)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                node is null ? "there is no control-plane node" : $"there is no control-plane node {node}",
                $"control-plane nodes are {string.Join(", ", candidates.Select(other => other.Metadata.Name))}",
                "The certificates of workers renew automatically. "
                    + "To renew a kubelet's now, delete it on the worker, together with its copy below /var/lib/cpctl/credentials/spare."
            );
        }

        var known = asked.SelectMany(other => other.Status?.Certificates ?? []).ToList();
        if (name is not null && !known.Any(certificate => certificate.Name == name && certificate.RenewedBy is not null))
        {
            var renewable = known.Where(certificate => certificate.RenewedBy is not null).Select(certificate => certificate.Name);
            throw known.Any(certificate => certificate.Name == name)
                ? new CpctlException(
                    ExitCode.BadInput,
                    $"{name} is a CA",
                    "renewing only the CA would invalidate every certificate that it signed",
                    "Renew those certificates, or rotate the CA with `cpctl certs rotate`."
                )
                : new CpctlException(
                    ExitCode.BadInput,
                    $"there is no certificate {name}",
                    $"certificates are {string.Join(", ", renewable.Distinct(StringComparer.Ordinal))}",
                    "`cpctl certs list` lists all certificates."
                );
        }

        return [.. asked.Select(other => (other.Metadata.Name ?? "", Renewed(other, name)))];
    }

    /// <summary>
    /// Returns the node's certificates that <c>cpctl certs renew</c> would renew: the named certificate, or all that cpctl can renew.
    /// </summary>
    public static IReadOnlyList<CertificateStatus> Renewed(ControlPlaneNode node, string? name) =>
        [
            .. (node.Status?.Certificates ?? []).Where(certificate =>
                certificate.RenewedBy is not null && (name is null || certificate.Name == name)
            ),
        ];
}

using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Status;
using Cpctl.Pki.Leaves;

namespace Cpctl.Cli.Certs;

/// <summary>The result of <c>cpctl certs list</c>: the certificates of the nodes.</summary>
internal sealed record CertificateList
{
    public required StatusSource Source { get; init; }

    /// <summary>The certificates, ordered by node. Within a node the agent's order is kept: leaf certificates before CAs.</summary>
    public required IReadOnlyList<CertificateRow> Items { get; init; }

    /// <summary>Nodes that have reported no certificates, because they have just joined or run an older agent.</summary>
    public required IReadOnlyList<string> Silent { get; init; }

    public bool NeedsAttention => Items.Any(item => item.State is not (CertificateState.Valid or CertificateState.Due));

    public static CertificateList Of(StatusSource source, IEnumerable<ControlPlaneNode> nodes, DateTimeOffset now)
    {
        var ordered = nodes.OrderBy(node => node.Metadata.Name, StringComparer.Ordinal).ToList();
        return new CertificateList
        {
            Source = source,
            Items =
            [
                .. ordered.SelectMany(node =>
                    (node.Status?.Certificates ?? []).Select(certificate => CertificateRow.Of(node.Metadata.Name ?? "", certificate, now))
                ),
            ],
            Silent = [.. ordered.Where(node => node.Status is not { Certificates.Count: > 0 }).Select(node => node.Metadata.Name ?? "")],
        };
    }
}

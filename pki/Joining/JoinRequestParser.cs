using Cpctl.NodeLocal;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Sealing;

namespace Cpctl.Pki.Joining;

/// <summary>
/// Parses a request for a node identity. Rejects anything that is not exactly what <see cref="NodeCsrBuilder.Create"/> builds.
/// </summary>
internal static class JoinRequestParser
{
    internal const string AgentPrefix = "cpctl:agent:";

    /// <summary>Parses a node's PEM certificate request. Returns its content, or null and the reason why it is malformed.</summary>
    internal static (ParsedJoinRequest? Terms, string Problem) Read(byte[] pem)
    {
        var (content, problem) = CsrContent.Read(pem);
        if (content is null)
            return (null, problem);

        NodeRole? role = content.Organization switch
        {
            LeafCatalog.AgentsGroup => NodeRole.ControlPlane,
            LeafCatalog.WorkersGroup => NodeRole.Worker,
            _ => null,
        };
        if (role is null || !content.CommonName.StartsWith(AgentPrefix, StringComparison.Ordinal))
            return (null, $"the subject must be CN={AgentPrefix}<node>, O={LeafCatalog.AgentsGroup} or {LeafCatalog.WorkersGroup}");

        var node = content.CommonName[AgentPrefix.Length..];
        if (!NodeName.IsDnsName(node))
            return (null, "the node's name must be a DNS name: a-z, 0-9, dashes and dots, at most 63 characters");

        return content.DnsNames is [var name] && name == node && content.Addresses is [var address] && IsNodeAddress(address)
            ? WithSealing(content, node, address, role.Value)
            : (null, "the request must contain exactly the node's name and one valid address");
    }

    internal static bool IsNodeAddress(string text) => IpAddressRules.TryParse(text, out var address) && IpAddressRules.IsUsable(address);

    private static (ParsedJoinRequest?, string) WithSealing(CsrContent content, string node, string address, NodeRole role)
    {
        var sealing = content.Uris is [var uri] ? SealingPublicKey.TryParseUrn(uri) : null;
        var wellFormed = role == NodeRole.ControlPlane ? sealing is not null : content.Uris.Count == 0;
        return wellFormed
            ? (new ParsedJoinRequest(node, address, role, content.PublicKey, content.KeyFingerprint, sealing), "")
            : (null, "the request of a control-plane node must contain exactly its sealing key, that of a worker none");
    }
}

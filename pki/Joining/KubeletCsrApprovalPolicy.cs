using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.Pki.Leaves;

namespace Cpctl.Pki.Joining;

/// <summary>
/// Decides on requests for workers' kubelet certificates (signer cpctl.dev/kubelet). A worker's agent gets its own kubelet's client
/// certificate, and a serving certificate for its own name and address. Control-plane nodes issue their own. Pure.
/// </summary>
internal static class KubeletCsrApprovalPolicy
{
    /// <summary>
    /// Decides on a worker's request for a kubelet certificate: returns the certificate to sign and its key, or the denial.
    /// </summary>
    internal static (LeafSpec? Leaf, PublicKey? Key, JoinDecision Decision) Decide(JoinPolicyInputs facts)
    {
        var spec = facts.Request.Spec;
        var node = NodeOf(facts.Request) ?? "";
        if (!NodeName.IsDnsName(node) || spec.Groups?.Contains(LeafCatalog.WorkersGroup, StringComparer.Ordinal) != true)
            return Denied("NotEntitled", $"{spec.Username} is not the agent of a worker");

        var (content, problem) = CsrContent.Read(spec.Request);
        if (content is null)
            return Denied("Malformed", problem);

        var isServer = spec.Usages.Contains("server auth", StringComparer.Ordinal);
        var identity = new NodeIdentity(node, content.Addresses.Count == 1 ? content.Addresses[0] : "", NodeRole.Worker, Guid.Empty, "");
        var leaf = LeafCatalog.ForWorker(identity, new NodePaths()).Single(leaf => leaf.Name == (isServer ? "kubelet" : "kubelet-client"));
        return Problem(facts, content, leaf, node) is { } denied
            ? (null, null, denied)
            : (leaf, content.PublicKey, JoinDecision.Approve($"{leaf.Name} of worker {node}"));
    }

    /// <summary>The node of the authenticated requester; null when the requester is not an agent.</summary>
    internal static string? NodeOf(CertificateSigningRequest request) =>
        request.Spec.Username is { } user && user.StartsWith(JoinRequestParser.AgentPrefix, StringComparison.Ordinal)
            ? user[JoinRequestParser.AgentPrefix.Length..]
            : null;

    private static JoinDecision? Problem(JoinPolicyInputs facts, CsrContent content, LeafSpec leaf, string node)
    {
        if (WorkerIdentityRule.Problem(facts, node) is { } removed)
            return removed;

        if (content.CommonName != leaf.CommonName || content.Organization != leaf.Organization)
            return JoinDecision.Deny("Malformed", $"the subject must be CN={leaf.CommonName}, O={leaf.Organization}");

        if (!facts.Request.Spec.Usages.ToHashSet(StringComparer.Ordinal).SetEquals(NodeCsrBuilder.Usages(leaf.Use)))
            return JoinDecision.Deny("Malformed", "a certificate is either for client or for server authentication");

        if (leaf.Use == LeafKeyUsage.Client)
        {
            return content.DnsNames.Count + content.Addresses.Count + content.Uris.Count == 0
                ? null
                : JoinDecision.Deny("Malformed", "a client certificate has no alternative names");
        }

        if (
            content.DnsNames is not [var name]
            || name != node
            || content.Addresses is not [var address]
            || content.Uris.Count > 0
            || !JoinRequestParser.IsNodeAddress(address)
        )
        {
            return JoinDecision.Deny("Malformed", "a serving certificate must contain exactly the node's name and one valid address");
        }

        if (!WorkerIdentityRule.IsSameAddress(address, facts.ControlPlaneNode!.Spec.Ip))
        {
            return JoinDecision.Deny(
                "AddressOfAnother",
                $"{node} was admitted with address {facts.ControlPlaneNode.Spec.Ip}, not {address}"
            );
        }

        return facts.ApiServerNames.Contains(name)
            ? JoinDecision.Deny("AddressTaken", $"{name} is a name of the API server")
            : JoinRequestPolicy.AddressProblem(facts, node, address, NodeRole.Worker);
    }

    private static (LeafSpec?, PublicKey?, JoinDecision) Denied(string reason, string message) =>
        (null, null, JoinDecision.Deny(reason, message));
}

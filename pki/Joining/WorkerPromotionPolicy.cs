using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;

namespace Cpctl.Pki.Joining;

/// <summary>
/// Decides whether a worker gets the identity of a control-plane node, and with it the cluster's keys. That requires spec.desiredRole on
/// its ControlPlaneNode, a field that neither nodes nor bootstrap tokens may write. Does no I/O.
/// </summary>
internal static class WorkerPromotionPolicy
{
    /// <summary>Whether an agent asks for the control-plane identity of its own node.</summary>
    internal static bool Applies(CertificateSigningRequest request, ParsedJoinRequest terms) =>
        terms.Role == NodeRole.ControlPlane && KubeletCsrApprovalPolicy.NodeOf(request) == terms.Node;

    /// <returns>The denial of the worker's promotion; null when the promotion is allowed.</returns>
    internal static JoinDecision? Problem(JoinPolicyInputs facts, ParsedJoinRequest terms)
    {
        if (facts.ControlPlaneNode is not { Spec: { DesiredRole: NodeRoles.ControlPlane, Leave: not true } } node)
            return JoinDecision.Deny("NotEntitled", $"no administrator has promoted {terms.Node}");

        if (!WorkerIdentityRule.IsSameAddress(terms.Ip, node.Spec.Ip))
            return JoinDecision.Deny("AddressOfAnother", $"{terms.Node} was admitted with address {node.Spec.Ip}, not {terms.Ip}");

        if (node.Spec.Role == NodeRoles.Worker)
            return WorkerIdentityRule.Problem(facts, terms.Node);

        // Allow a retry with the same key, because the node may have missed the response. Any other key belongs to another machine.
        return WorkerIdentityRule.JoinedKey(node) == terms.KeyFingerprint
            ? null
            : JoinDecision.Deny("NameTaken", $"{terms.Node} was promoted with another key");
    }
}

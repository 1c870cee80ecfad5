using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.Pki.Leaves;

namespace Cpctl.Pki.Joining;

/// <summary>
/// Checks that a worker's certificate belongs to the current node of that name, and not to a removed predecessor. It compares with the
/// ControlPlaneNode, which only operators create, because a kubelet can recreate its Node. Pure.
/// </summary>
internal static class WorkerIdentityRule
{
    /// <returns>The denial of the request; null when the requester is the current worker of that name.</returns>
    internal static JoinDecision? Problem(JoinPolicyInputs facts, string worker)
    {
        var uid = NodeUidGroup.Of(facts.Request.Spec.Groups);
        List<string?> uids = facts.ControlPlaneNode is { } named ? [.. NodeUids.Of(named)] : [];
        var own = uids.Contains(uid) ? uids : [uid];
        if (facts.Evicted.Any(evicted => own.Contains(evicted.Uid) || (uid is null && evicted.Name == worker)))
            return JoinDecision.Deny("NodeEvicted", $"worker {worker} was evicted from the cluster");

        if (facts.ControlPlaneNode is not { Spec.Role: NodeRoles.Worker } stored)
            return JoinDecision.Deny("NodeRemoved", $"worker {worker} was removed from the cluster");

        // Match the certificate to the node by uid. Older certificates have none, and are valid only until a node next joins by that name.
        var isCurrent = uid is not null ? uids.Contains(uid) : JoinedKey(stored) is null;
        return isCurrent
            ? null
            : JoinDecision.Deny("NodeRemoved", $"this worker {worker} was removed from the cluster; another machine now has the name");
    }

    /// <summary>The fingerprint of the key with which the worker last joined; null if it joined before cpctl recorded keys.</summary>
    internal static string? JoinedKey(ControlPlaneNode node) =>
        node.Metadata.Annotations?.GetValueOrDefault(WellKnownNames.IdentityAnnotation);

    /// <summary>Whether both strings are valid IP addresses and denote the same address.</summary>
    internal static bool IsSameAddress(string one, string other) =>
        IpAddressRules.Normal(one) is { } normal && normal == IpAddressRules.Normal(other);
}

using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Node;
using Cpctl.Pki.Leaves;

namespace Cpctl.Pki.Joining;

/// <summary>
/// Checks that a worker's identity still belongs to the current node of that name. Uses the ControlPlaneNode, which only operators create,
/// and not the Node, which a kubelet can recreate. Pure.
/// </summary>
internal static class WorkerIdentityRule
{
    /// <returns>Null when nothing is wrong.</returns>
    internal static JoinDecision? Problem(JoinFacts facts, string worker)
    {
        var uid = NodeUid.Of(facts.Request.Spec.Groups);
        if (facts.Evicted.Any(evicted => evicted.Uid == uid || (uid is null && evicted.Name == worker)))
            return JoinDecision.Deny("NodeEvicted", $"worker {worker} was evicted from the cluster");

        if (facts.ControlPlaneNode is not { Spec.Role: NodeRoles.Worker } stored)
            return JoinDecision.Deny("NodeRemoved", $"worker {worker} was removed from the cluster");

        // An identity without a uid predates key recording. Once a key is recorded for the name, that identity is another machine's.
        var isCurrent = uid is not null ? uid == stored.Metadata.Uid : JoinedKey(stored) is null;
        return isCurrent
            ? null
            : JoinDecision.Deny("NodeRemoved", $"this worker {worker} was removed from the cluster; another machine now has the name");
    }

    /// <summary>Fingerprint of the key last admitted under this name; null for a node that joined before keys were recorded.</summary>
    internal static string? JoinedKey(ControlPlaneNode node) =>
        node.Metadata.Annotations?.GetValueOrDefault(ClusterNames.IdentityAnnotation);

    /// <summary>Whether both texts are addresses, and the same.</summary>
    internal static bool IsSameAddress(string one, string other) =>
        IpAddressRules.Normal(one) is { } normal && normal == IpAddressRules.Normal(other);
}

using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Drains;

/// <summary>Which pods leave a node that is drained, and when the drain is over. Pure.</summary>
internal static class EvictionPlan
{
    private const int MostNamed = 3;

    /// <summary>
    /// As with `kubectl drain`, only pods that were there when the node was cordoned: one that ignores cordons would come back for ever.
    /// Static pods and those of DaemonSets stay. So do pods without a controller, which nobody would create again.
    /// </summary>
    public static IReadOnlyList<Pod> Remaining(NodeDrain drain, IEnumerable<Pod> onNode) =>
        [
            .. onNode.Where(pod =>
                pod.Status?.Phase is not ("Succeeded" or "Failed")
                && pod.Metadata.OwnerReferences?.FirstOrDefault(owner => owner.Controller == true) is { Kind: not ("DaemonSet" or "Node") }
                && drain.Pods?.Contains(pod.Metadata.Uid, StringComparer.Ordinal) != false
            ),
        ];

    /// <param name="drain">As it was.</param>
    /// <param name="remaining">Each pod with why it is still there.</param>
    /// <param name="policy">Of the node's pool.</param>
    /// <param name="now">The operator's clock.</param>
    public static NodeDrain After(NodeDrain drain, IReadOnlyList<(Pod Pod, string Why)> remaining, DrainSpec policy, DateTimeOffset now)
    {
        var isOverdue = GoDuration.TryParse(policy.Timeout, out var timeout) && now - drain.Since >= timeout;
        var named = remaining.Take(MostNamed).Select(one => $"pod {one.Pod.Metadata.Namespace}/{one.Pod.Metadata.Name} {one.Why}");
        return drain with
        {
            State =
                remaining.Count == 0 || (isOverdue && policy.AfterTimeout == DrainSpec.Proceed) ? NodeDrain.Done
                : isOverdue ? NodeDrain.Blocked
                : NodeDrain.Evicting,
            Pods = [.. remaining.Select(one => one.Pod.Metadata.Uid!)],
            Message =
                remaining.Count == 0
                    ? null
                    : string.Join("; ", remaining.Count > MostNamed ? named.Append($"{remaining.Count - MostNamed} more") : named),
        };
    }
}

using Cpctl.Api.Contract.Resources;

namespace Cpctl.Cluster.Drains;

/// <summary>Decides which pods a drain evicts, and when the drain is complete. It does no I/O.</summary>
internal static class PodEvictionPlanner
{
    private const int MostNamed = 3;

    /// <summary>
    /// The pods still to evict. Like `kubectl drain`, it considers only pods that existed at the cordon, or a pod that tolerates the cordon
    /// would be recreated and evicted endlessly. It skips static pods, DaemonSet pods, and pods without a controller.
    /// </summary>
    public static IReadOnlyList<Pod> Remaining(NodeDrain drain, IEnumerable<Pod> onNode) =>
        [
            .. onNode.Where(pod =>
                pod.Status?.Phase is not ("Succeeded" or "Failed")
                && pod.Metadata.OwnerReferences?.FirstOrDefault(owner => owner.Controller == true) is { Kind: not ("DaemonSet" or "Node") }
                && drain.Pods?.Contains(pod.Metadata.Uid, StringComparer.Ordinal) != false
            ),
        ];

    /// <param name="drain">The drain's previous state.</param>
    /// <param name="remaining">The remaining pods, each with the reason why it is still there.</param>
    /// <param name="policy">The drain policy of the node's pool.</param>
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

using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;

namespace Cpctl.Cluster.HealthChecks;

/// <summary>
/// Finds pods of kube-proxy and DNS that are missing or not ready, and why. It judges the pods themselves, because a workload's status is
/// stale while its controller fails. Pure.
/// </summary>
internal static class AddOnHealthCheck
{
    /// <summary>How long a pod may be missing, or unready with a known fault, before that is reported.</summary>
    private static readonly TimeSpan Failing = TimeSpan.FromSeconds(30);

    /// <summary>How long a pod may be unready without a known fault before that is reported.</summary>
    private static readonly TimeSpan Unexplained = TimeSpan.FromSeconds(40);

    /// <summary>How long a normal start of an add-on's pod may take, including the pull of the image.</summary>
    private static readonly TimeSpan Starting = TimeSpan.FromMinutes(2);

    /// <summary>How often a warning Event must repeat to count as a pod's fault. Starting pods often get a few.</summary>
    private const int RepeatedWarning = 3;

    /// <summary>Finds the add-ons (kube-proxy, DNS) that the spec asks for, but whose DaemonSet or Deployment does not exist.</summary>
    /// <param name="seen">The add-ons whose workload has existed before. Only these are reported while rollouts are paused.</param>
    public static IEnumerable<TimedFinding> Missing(
        ObservedCluster cluster,
        IReadOnlyList<ObservedAddOn> addOns,
        IReadOnlySet<string> seen
    ) =>
        from wanted in new[]
        {
            (Set: ManifestsReference.KubeProxy, What: "DaemonSet of kube-proxy", IsWanted: cluster.Spec.KubeProxy.Enabled),
            (Set: ManifestsReference.Dns, What: "Deployment of CoreDNS", IsWanted: cluster.Spec.Dns is not null),
        }
        where seen.Contains(wanted.Set) ? wanted.IsWanted != false : wanted.IsWanted == true && !cluster.IsPaused
        where cluster.Settled.Count > 0 && !addOns.Any(addOn => addOn.Set == wanted.Set)
        select new TimedFinding(
            wanted.Set,
            ConditionReasons.PodsUnavailable,
            $"the {wanted.What} does not exist (condition ManifestsApplied shows why)",
            Failing
        );

    public static IEnumerable<TimedFinding> Of(ObservedCluster cluster, ObservedAddOn addOn)
    {
        // Skip the check while no control-plane node is in a steady state, because the controller manager and scheduler may be down.
        if (addOn.Pods is null || cluster.Settled.Count == 0)
            yield break;

        var pods = addOn.Current.OrderBy(pod => pod.Spec?.NodeName, StringComparer.Ordinal).ToList();
        var available = addOn.IsPartial ? addOn.Workload.Status.NumberAvailable : pods.Count(ObservedAddOn.IsReady);
        var counts = $"{addOn.Name} has {available} of {addOn.Desired} pods available";
        if (addOn.LacksPods)
        {
            var cause = addOn.Refusal is { } refusal
                ? $"its pods are refused: {TimedFinding.Quote(null, refusal.Message)} "
                    + "(exempt kube-system from the policy, quota or webhook)"
                : "its pods are not created (check kube-controller-manager)";
            yield return new TimedFinding(addOn.Name, ConditionReasons.PodsUnavailable, $"{counts}: {cause}", Failing);
        }

        foreach (var pod in pods.Where(pod => !ObservedAddOn.IsReady(pod) && IsExpected(pod, cluster, isNeeded: available == 0)))
        {
            var node = pod.Spec?.NodeName;
            var cause = Cause(pod, addOn.Warnings, cluster);
            yield return new TimedFinding(
                $"{addOn.Name}/{node}",
                ConditionReasons.PodsUnavailable,
                $"{counts}: its pod {(node is null ? "has no node" : $"on {node} is not ready")}: {cause ?? "it does not start"} "
                    + $"(see `kubectl -n {ObservedAddOn.Namespace} describe pod {pod.Metadata.Name}` and its log)",
                cause is not null ? Failing + cluster.GraceOf(node)
                    : IsOrdinaryStart(pod, cluster, isNeeded: available == 0) ? Starting
                    : Unexplained
            );
        }
    }

    /// <summary>
    /// Whether an add-on's pod should be ready now. An unscheduled pod, or one on an unready node, is not expected to be ready, because the
    /// fault is the node's. It is expected anyway if the workload has no other pod.
    /// </summary>
    private static bool IsExpected(Pod pod, ObservedCluster cluster, bool isNeeded)
    {
        var node = cluster.Find(pod.Spec?.NodeName);
        if (cluster.IsAway(pod.Spec?.NodeName))
            return false;
        if (node is not null && (node.IsReady() || (node.LacksNetworkPlugin() && pod.Spec?.HostNetwork == true)))
            return true;

        // Do not report the pod while no network plugin has been installed yet. A pod that has an IP proves that one was.
        var awaitsPlugin = cluster.HasNoNetworkPlugin && pod.Status?.PodIP is null;
        return isNeeded && !awaitsPlugin && !cluster.KubeNodes.Any(one => cluster.IsChanging(one.Metadata.Name));
    }

    /// <summary>
    /// Whether it is normal that this pod is still starting: cpctl is changing its node, the node has just joined or booted, or the pod is
    /// new and other pods serve meanwhile, as in a rollout.
    /// </summary>
    private static bool IsOrdinaryStart(Pod pod, ObservedCluster cluster, bool isNeeded)
    {
        var ready = cluster.Find(pod.Spec?.NodeName)?.Status?.Conditions.FirstOrDefault(one => one.Type == "Ready");
        return cluster.IsChanging(pod.Spec?.NodeName)
            || cluster.Now - ready?.LastTransitionTime < Starting
            || (!isNeeded && cluster.Now - pod.Metadata.CreationTimestamp < Starting);
    }

    /// <returns>Why the pod is not ready; null if it shows no fault.</returns>
    private static string? Cause(Pod pod, IReadOnlyList<KubeEvent> warnings, ObservedCluster cluster)
    {
        var status = pod.Status ?? new PodStatus();
        if (status.Conditions.FirstOrDefault(one => one is { Type: "PodScheduled", Status: ConditionStatus.False }) is { } unscheduled)
            return TimedFinding.Quote(unscheduled.Reason, unscheduled.Message);
        if (pod.Metadata.DeletionTimestamp is not null)
            return null;

        foreach (var state in status.ContainerStatuses.Select(container => container.State))
        {
            if (state?.Waiting is { Reason: not (null or "ContainerCreating" or "PodInitializing") } waiting)
                return TimedFinding.Quote(waiting.Reason, waiting.Message);
            if (state?.Terminated is { } ended)
                return TimedFinding.Quote($"exit code {ended.ExitCode}", ended.Message ?? ended.Reason);
        }

        if (cluster.Find(pod.Spec?.NodeName) is { } node && !node.IsReady() && pod.Spec?.HostNetwork != true)
            return "its Node is not Ready";

        // Fall back to the pod's latest repeated warning. The scheduler's Events have no count, but the pod's condition covers them.
        return
            warnings
                .Where(one => one.InvolvedObject.Uid == pod.Metadata.Uid && one.Count >= RepeatedWarning)
                .MaxBy(one => one.LastTimestamp)
                is { } warning
            ? TimedFinding.Quote(warning.Reason, warning.Message)
            : null;
    }
}

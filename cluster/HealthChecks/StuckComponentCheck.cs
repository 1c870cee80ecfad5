using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Cluster.HealthChecks;

/// <summary>
/// Finds a scheduler or controller manager that answers its probes but does no work. Each finding is keyed by a value that a working
/// component soon changes, such as the next pod to schedule. A finding therefore lasts long enough to be reported only if the component is
/// stuck. No clocks of different machines are compared, and no I/O is done.
/// </summary>
internal static class StuckComponentCheck
{
    /// <summary>The time allowed for a standby scheduler or controller manager to take over an expired Lease.</summary>
    private static readonly TimeSpan TakeOver = TimeSpan.FromSeconds(15);

    /// <summary>
    /// The longest lease duration that the check waits out before it reports that no scheduler or controller manager leads. Longer leases
    /// are capped, because no instance works until the lease expires.
    /// </summary>
    private const int MaxLeaseSeconds = 30;

    private static readonly TimeSpan DefaultLeaseDuration = TimeSpan.FromSeconds(15);

    /// <summary>
    /// How long the scheduler or controller manager may make no progress before that is reported. It is longer than a change of the leading
    /// instance, including the start of its caches.
    /// </summary>
    private static readonly TimeSpan ReportAfter = TimeSpan.FromSeconds(40);

    /// <summary>The components with default leader election, whose Lease is in kube-system and named after the component.</summary>
    public static IEnumerable<string> WithLease(ControlPlaneSpec spec)
    {
        if (!MovesLease(spec.ControllerManager))
            yield return ComponentNames.ControllerManager;

        var election = spec.Scheduler.Configuration?["leaderElection"] as JsonObject ?? [];
        if (!MovesLease(spec.Scheduler) && !election.Any(field => field.Key is "leaderElect" or "resourceName" or "resourceNamespace"))
            yield return ComponentNames.Scheduler;
    }

    /// <param name="lease">The component's Lease; null if it does not exist.</param>
    public static IEnumerable<TimedFinding> OfLease(ObservedCluster cluster, string component, Lease? lease)
    {
        var renewed = lease?.Spec?.RenewTime;
        var duration = lease?.Spec?.LeaseDurationSeconds is { } seconds
            ? TimeSpan.FromSeconds(Math.Clamp(seconds, 0, MaxLeaseSeconds))
            : DefaultLeaseDuration;
        var state = renewed is { } at ? $"has not renewed its lease since {Rfc3339.Seconds(at)}" : "holds no lease";
        return Stalled(cluster, component, $"lease/{renewed?.UtcTicks}", state, duration + TakeOver);
    }

    /// <summary>
    /// Detects a stuck scheduler by returning a finding for the first pending pod in its queue. While the scheduler works, that pod changes
    /// before the finding is old enough to be reported, however long the queue is.
    /// </summary>
    /// <param name="pending">The default scheduler's pods that have no node.</param>
    public static IEnumerable<TimedFinding> OfScheduler(ObservedCluster cluster, IEnumerable<Pod> pending) =>
        pending
            .Where(AwaitsDecision)
            .OrderByDescending(pod => pod.Spec?.Priority ?? 0)
            .ThenBy(pod => pod.Metadata.CreationTimestamp)
            .ThenBy(pod => pod.Metadata.Uid, StringComparer.Ordinal)
            .Take(SchedulesByDefault(cluster.Spec) ? 1 : 0)
            .SelectMany(pod =>
                Stalled(
                    cluster,
                    ComponentNames.Scheduler,
                    $"pod/{pod.Metadata.Uid}",
                    $"neither schedules nor refuses pod {pod.Metadata.Namespace}/{pod.Metadata.Name}",
                    ReportAfter
                )
            );

    /// <param name="workload">A workload whose latest generation the controller manager has not observed.</param>
    public static IEnumerable<TimedFinding> OfControllers(ObservedCluster cluster, string kind, Workload workload)
    {
        var name = $"{kind} {workload.Metadata.Namespace}/{workload.Metadata.Name}";
        var key = $"{name}/{workload.Status.ObservedGeneration}";
        return Stalled(cluster, ComponentNames.ControllerManager, key, $"does not act on the last change of {name}", ReportAfter);
    }

    private static bool MovesLease(ComponentSpec component) =>
        component.ExtraArgs.Keys.Any(flag => flag.Contains("leader-elect-resource-name", StringComparison.Ordinal));

    private static bool SchedulesByDefault(ControlPlaneSpec spec) =>
        spec.Scheduler.Configuration?["profiles"] is not JsonArray { Count: > 0 } profiles
        || profiles.Any(profile => (profile as JsonObject)?["schedulerName"]?.ToString() is null or "default-scheduler");

    /// <summary>
    /// Whether the scheduler has yet to handle the pod. A pod with volume or resource claims does not count, because it waits without a
    /// PodScheduled condition while its volumes or devices are provisioned.
    /// </summary>
    private static bool AwaitsDecision(Pod pod) =>
        pod is { Metadata.DeletionTimestamp: null, Spec: { NodeName: null or "", ResourceClaims: null } spec }
        && (spec.Volumes ?? []).All(volume => volume is { PersistentVolumeClaim: null, Ephemeral: null })
        && pod.Status?.Conditions.Any(condition => condition.Type == "PodScheduled") != true;

    private static IEnumerable<TimedFinding> Stalled(ObservedCluster cluster, string component, string key, string what, TimeSpan after)
    {
        var nodes = string.Join(", ", cluster.Running(component).Select(node => node.Metadata.Name));
        if (nodes.Length == 0)
            yield break;

        yield return new TimedFinding(
            $"{component}/{key}",
            ConditionReasons.ComponentStalled,
            $"{component} answers on {nodes}, but {what} (its log shows why; `cpctl node restart` restarts it)",
            after
        );
    }
}

using Cpctl.Api.Contract.Resources;

namespace Cpctl.Cluster.HealthChecks;

/// <summary>The observed state of kube-proxy or DNS: the DaemonSet or Deployment in kube-system, and its pods.</summary>
/// <param name="Set">The manifest set that it belongs to.</param>
/// <param name="Workload">The object, with its kind.</param>
/// <param name="Pods">The workload's pods; null if they were not listed, because they are many and it looks healthy.</param>
internal sealed record ObservedAddOn(string Set, Workload Workload, IReadOnlyList<Pod>? Pods)
{
    public const string Namespace = "kube-system";

    /// <summary>The warning Events in the workload's namespace; fetched only while a pod is missing or not ready.</summary>
    public IReadOnlyList<KubeEvent> Warnings { get; init; } = [];

    /// <summary>Whether <see cref="Pods"/> holds only the pods on drained nodes, because all other pods look healthy.</summary>
    public bool IsPartial { get; init; }

    public string Name => $"{Workload.Kind} {Namespace}/{Workload.Metadata.Name}";

    public bool IsDaemonSet => Workload.Kind == ResourceTypes.DaemonSets.Kind;

    public int Desired => Workload.Spec.Replicas ?? Workload.Status.DesiredNumberScheduled ?? 0;

    /// <summary>
    /// The pods that count toward the workload's replicas. Terminating pods count only for a DaemonSet, which waits until they are gone
    /// before it replaces them; a Deployment replaces them at once.
    /// </summary>
    public IEnumerable<Pod> Current =>
        (Pods ?? []).Where(pod => IsDaemonSet || pod is { Metadata.DeletionTimestamp: null, Status.Phase: not ("Failed" or "Succeeded") });

    /// <summary>Whether pods are missing. Older Kubernetes reports no desired count for a new DaemonSet whose pods are rejected.</summary>
    public bool LacksPods =>
        Pods is not null && !IsPartial && Current.Count() < Math.Max(Desired, Workload.IsUnobserved && Refusal is not null ? 1 : 0);

    /// <summary>
    /// The newest FailedCreate Event of the workload, which says why a pod could not be created. A Deployment's Events of that kind are on
    /// its ReplicaSets, so the workload's name with a suffix matches too.
    /// </summary>
    public KubeEvent? Refusal =>
        Warnings
            .Where(warning =>
                warning is { Reason: "FailedCreate", InvolvedObject.Name: { } name }
                && (name == Workload.Metadata.Name || name.StartsWith($"{Workload.Metadata.Name}-", StringComparison.Ordinal))
            )
            .MaxBy(warning => warning.LastTimestamp);

    public static bool IsReady(Pod pod) =>
        pod.Status?.Conditions.Any(condition => condition is { Type: "Ready", Status: ConditionStatus.True }) == true;
}

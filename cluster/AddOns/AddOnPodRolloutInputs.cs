using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cluster.AddOns;

/// <summary>Converts an add-on's pods to the input of <see cref="BatchRolloutPlanner"/>. A ready pod counts as working.</summary>
internal static class AddOnPodRolloutInputs
{
    /// <summary>The restart count at which an unready pod counts as failed. A lower count may have causes other than the rollout.</summary>
    private const int MostRestarts = 3;

    /// <summary>CreateContainerConfigError is not one of them: a new kubelet reports it until it has listed the Services.</summary>
    private static readonly string[] Hopeless = ["ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName"];

    /// <summary>Finds the running nodes that have no pod of a DaemonSet, each with the time at which that was first observed.</summary>
    /// <param name="before">The previous result.</param>
    public static Dictionary<string, DateTimeOffset> WithoutPod(
        IReadOnlyList<Pod> pods,
        IReadOnlyList<KubeNode> nodes,
        IReadOnlyDictionary<string, DateTimeOffset> before,
        DateTimeOffset now
    ) =>
        nodes
            .Where(IsAlive)
            .Select(node => node.Metadata.Name!)
            .Except(pods.Where(IsPlaced).Select(pod => pod.Spec!.NodeName!), StringComparer.Ordinal)
            .ToDictionary(node => node, node => before.GetValueOrDefault(node, now), StringComparer.Ordinal);

    /// <param name="wanted">The id of the desired pod template.</param>
    /// <param name="withoutPod">The result of <see cref="WithoutPod"/>; empty for a Deployment.</param>
    /// <param name="limit">How long a pod may take to become ready.</param>
    public static IReadOnlyList<BatchRolloutNode> Of(
        string wanted,
        IReadOnlyList<Pod> pods,
        IReadOnlyList<KubeNode> nodes,
        IReadOnlyDictionary<string, DateTimeOffset> withoutPod,
        TimeSpan limit,
        DateTimeOffset now
    )
    {
        // Include live nodes even if they are not Ready: their network plugin may be waiting for kube-proxy.
        var alive = nodes.Where(IsAlive).Select(node => node.Metadata.Name!).ToHashSet(StringComparer.Ordinal);

        BatchRolloutNode[] members =
        [
            .. from pod in pods
            where IsPlaced(pod)
            let node = pod.Spec!.NodeName!
            let id = pod.Metadata.Annotations?.GetValueOrDefault(AddOnRolloutState.IdAnnotation)
            let isOn = alive.Contains(node)
            where isOn || (id == wanted && pod.Status!.ContainerStatuses.Count > 0)
            let isReady = isOn && Ready(pod)?.Status == ConditionStatus.True
            let failure = isReady ? null : Failure(pod, limit, now)
            select new BatchRolloutNode(node, IsControlPlane: false, id, isReady || id != wanted ? id : null, isReady, isOn, failure),
        ];

        // A node without a pod counts as updating, and as failed after the time limit, because admission may refuse its new pod.
        var waiting =
            from node in withoutPod
            let failure = now - node.Value >= limit ? "its pod is not created or not scheduled; the DaemonSet's events say why" : null
            select new BatchRolloutNode(node.Key, IsControlPlane: false, wanted, null, IsReady: false, Answers: true, failure);

        // An offline node that started the new template blocks the rollout until the template has worked elsewhere; then it is ignored.
        var isProved = Array.Exists(members, member => member.Has(wanted));
        return [.. members.Where(member => member.Answers || !isProved), .. waiting];
    }

    private static bool IsPlaced(Pod pod) =>
        pod is { Spec.NodeName: not null, Metadata.DeletionTimestamp: null, Status.Phase: not ("Failed" or "Succeeded") };

    private static bool IsAlive(KubeNode node) =>
        node.Metadata.Labels?.GetValueOrDefault("kubernetes.io/os") is null or "linux"
        && node.Status?.Conditions.Any(condition => condition is { Type: "Ready", Status: not ConditionStatus.Unknown }) == true;

    private static Condition? Ready(Pod pod) => pod.Status?.Conditions.FirstOrDefault(condition => condition.Type == "Ready");

    private static string? Failure(Pod pod, TimeSpan limit, DateTimeOffset now)
    {
        var container = pod.Status?.ContainerStatuses is [var first, ..] ? first : null;
        var waiting = container?.State?.Waiting;
        var why = waiting is null ? "its readiness probe fails" : $"{waiting.Reason}: {waiting.Message}";
        var since = new[] { pod.Metadata.CreationTimestamp, Ready(pod)?.LastTransitionTime }.Max();
        return Hopeless.Contains(waiting?.Reason, StringComparer.Ordinal) || container?.RestartCount >= MostRestarts ? why
            : now - since >= limit ? $"the pod is not ready within spec.rollout.verifyTimeout: {why}"
            : null;
    }
}

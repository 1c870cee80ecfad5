using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cluster.Addons;

/// <summary>Describes an add-on's pods as input to <see cref="WavePlan"/>. The proof of a pod is its readiness probe. Pure.</summary>
internal static class AddonMembers
{
    /// <summary>The number of restarts from which a pod that is not ready counts as failed. One or two can have other causes.</summary>
    private const int MostRestarts = 3;

    private static readonly string[] Hopeless = ["ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName", "CreateContainerConfigError"];

    /// <param name="wanted">The id of the desired pod template.</param>
    /// <param name="limit">How long a pod may take to become ready.</param>
    public static IReadOnlyList<WaveMember> Of(
        Addon addon,
        string wanted,
        IReadOnlyList<Pod> pods,
        IReadOnlyList<KubeNode> nodes,
        TimeSpan limit,
        DateTimeOffset now
    )
    {
        // A node need not be Ready: its network plugin may be waiting for kube-proxy.
        var alive = nodes.Where(IsAlive).Select(node => node.Metadata.Name!).ToHashSet(StringComparer.Ordinal);

        // A node that is off holds up nothing, unless it went off after starting the new pod, which may then be the cause.
        WaveMember[] members =
        [
            .. from pod in pods
            where pod is { Spec.NodeName: not null, Metadata.DeletionTimestamp: null, Status.Phase: not ("Failed" or "Succeeded") }
            let node = pod.Spec!.NodeName!
            let id = pod.Metadata.Annotations?.GetValueOrDefault(AddonState.IdAnnotation)
            let isOn = alive.Contains(node)
            where isOn || (id == wanted && pod.Status!.ContainerStatuses.Count > 0)
            let isReady = isOn && Ready(pod)?.Status == ConditionStatus.True
            let failure = isReady ? null : Failure(pod, limit, now)
            select new WaveMember(node, IsControlPlane: false, id, isReady || id != wanted ? id : null, isReady, isOn, failure),
        ];

        // The next pod of a node that has none comes from the new template.
        var waiting = addon.IsDaemonSet ? alive.Except(members.Select(member => member.Name), StringComparer.Ordinal) : [];
        return
        [
            .. members,
            .. waiting.Select(node => new WaveMember(node, IsControlPlane: false, wanted, null, IsReady: false, Answers: true, null)),
        ];
    }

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

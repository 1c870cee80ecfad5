using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Updates.Verification;

/// <summary>Explains why a test pod does not run, from the reports of scheduler, kubelet and runtime.</summary>
internal static class PodDiagnosis
{
    /// <param name="events">The Events of the pod's namespace.</param>
    /// <param name="node">Its node; null while it has none.</param>
    public static Finding Of(Pod pod, IEnumerable<KubeEvent> events, KubeNode? node = null)
    {
        var warning = events
            .Where(one => one.InvolvedObject.Name == pod.Metadata.Name && one.Type == "Warning")
            .MaxBy(one => one.LastTimestamp ?? one.Metadata.CreationTimestamp);
        if (pod.Spec?.NodeName is not { Length: > 0 } name)
            return NotScheduled(pod, warning);

        var kubelet = $"Check the kubelet on {name}: `systemctl status kubelet`, `journalctl -u kubelet`.";
        var state = pod.Status?.ContainerStatuses is [var only, ..] ? only.State : null;
        if (pod.Status?.Phase == "Failed")
            return new(Severity.Error, name, Ended(pod.Status, state?.Terminated), kubelet);

        if (state?.Waiting is { Reason: { } reason } waiting && reason.Contains("Image", StringComparison.Ordinal))
        {
            var remedy = $"Load the image on {name} with `cpctl images load`, or make its registry reachable.";
            return new(Severity.Error, name, $"the image of cpctl can't be used: {Describe(reason, waiting.Message)}", remedy);
        }

        if (OfNode(node) is { } unready)
            return unready;

        if (warning is not null)
        {
            var remedy = $"Check the network plugin and the container runtime on {name}: `journalctl -u kubelet`.";
            return new(Severity.Error, name, $"the pod does not start: {Describe(warning.Reason, warning.Message)}", remedy);
        }

        return pod.Status?.HostIP is null
            ? new(Severity.Error, name, "the kubelet does not start the pod", kubelet)
            : new(
                Severity.Error,
                name,
                $"the pod does not start in time: {state?.Waiting?.Reason ?? "no reason given"}",
                $"{kubelet} Give a slow machine a longer --timeout."
            );
    }

    /// <summary>The problem in a Node's Ready condition; null if the node is ready.</summary>
    public static Finding? OfNode(KubeNode? node)
    {
        var ready = node?.Status?.Conditions.FirstOrDefault(condition => condition.Type == "Ready");
        return node is null || ready is { Status: ConditionStatus.True }
            ? null
            : new(
                Severity.Error,
                node.Metadata.Name,
                ready is null ? "the kubelet has not reported yet" : $"the node is not Ready: {Describe(ready.Reason, ready.Message)}",
                $"Check the machine {node.Metadata.Name} and its kubelet: `systemctl status kubelet`, `journalctl -u kubelet`."
            );
    }

    private static Finding NotScheduled(Pod pod, KubeEvent? warning)
    {
        var refusal = pod.Status?.Conditions.FirstOrDefault(condition =>
            condition.Type == "PodScheduled" && condition.Status != ConditionStatus.True
        );
        return (refusal?.Message ?? warning?.Message) is { } message
            ? Finding.Error(
                $"no node takes the pod: {message}",
                "Make a node available: `kubectl describe nodes` shows taints and free resources."
            )
            : Finding.Error("the scheduler does not assign the pod to a node", "Check kube-scheduler: `cpctl status`.");
    }

    private static string Ended(PodStatus status, TerminatedContainer? container) =>
        container is null
            ? $"the pod was refused: {Describe(status.Reason, status.Message)}"
            : $"the pod ended: {Describe($"exit code {container.ExitCode}", container.Message)}";

    private static string Describe(string? reason, string? message) =>
        string.Join(": ", new[] { reason, message?.Trim() }.Where(part => !string.IsNullOrEmpty(part)));
}

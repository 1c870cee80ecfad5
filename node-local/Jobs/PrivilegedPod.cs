using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.NodeLocal.Jobs;

/// <summary>The privileged pod through which a cpctl command reaches a node's host without SSH.</summary>
public static class PrivilegedPod
{
    public const string Container = "task";

    /// <summary>
    /// Builds the pod's manifest. It has no resource requests and no priority, so it evicts no other pod, and it needs neither the
    /// scheduler nor the pod network.
    /// </summary>
    /// <param name="command">The subcommand of <c>cpctl machine</c> that the pod runs.</param>
    public static JsonObject Manifest(ObjectMeta metadata, string node, string? image, string command)
    {
        var pod = Yaml.Read(
                    $$"""
                    apiVersion: v1
                    kind: Pod
                    spec:
                      hostNetwork: true
                      hostPID: true
                      restartPolicy: Never
                      terminationGracePeriodSeconds: 1
                      automountServiceAccountToken: false
                      tolerations: [{operator: Exists}]
                      containers:
                      - name: {{Container}}
                        imagePullPolicy: IfNotPresent
                        command: [{{ComponentNames.CpctlPath}}, machine, {{command}}]
                        securityContext: {privileged: true, runAsUser: 0}
                        terminationMessagePolicy: FallbackToLogsOnError
                    """
                )!
            .AsObject();
        pod["metadata"] = JsonSerializer.SerializeToNode(metadata, ApiJson.Default.ObjectMeta);
        pod["spec"]!["nodeName"] = node;
        pod["spec"]!["containers"]![0]!["image"] = image;
        return pod;
    }

    /// <summary>Why the kubelet can't start the pod; null if the pod has started or may still start.</summary>
    public static string? StartProblem(Pod pod)
    {
        var container = pod.Status?.ContainerStatuses is [var only, ..] ? only : null;
        return container?.State switch
        {
            { Waiting: { Reason: "ErrImagePull" or "ImagePullBackOff" or "InvalidImageName" } waiting } =>
                $"{container?.Image} can't be pulled ({waiting.Message}): load it with `cpctl images load`",
            null when pod.Status is { Phase: "Failed" } failed => $"the kubelet refuses the pod: {failed.Message}",
            _ => null,
        };
    }
}

using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Adoption.Access;
using Cpctl.Adoption.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal.Jobs;

namespace Cpctl.Adoption.Tasks;

/// <summary>
/// Creates the pod that runs a task on another node through <see cref="TaskPodProgram"/>, and waits for its result.
/// </summary>
internal sealed class TaskPod(ClusterAdminAccess cluster, NodeTask task, TimeProvider time)
{
    private const string Namespace = WellKnownNames.SystemNamespace;
    private const string NodeLabel = "cpctl.dev/task";

    /// <summary>
    /// The timeout of a node's task. It covers the wait for permission to disrupt the node, a timed-out adoption, and its rollback.
    /// </summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(30);

    private static readonly TimeSpan CheckLimit = TimeSpan.FromMinutes(10);

    /// <summary>The timeout of a log request. A kubelet that restarts, or whose certificate is replaced, may never answer it.</summary>
    private static readonly TimeSpan LogLimit = TimeSpan.FromSeconds(1);

    private readonly string _name = $"cpctl-task-{task.Id}";
    private readonly KubernetesClient _api = cluster.Api;
    private string _progress = "waiting for the kubelet to start the task's pod";

    /// <exception cref="CpctlException">Exit code 1: the node gives no result in time.</exception>
    public async Task<NodeTaskResult> RunAsync(Action<string> report, CancellationToken cancellationToken)
    {
        // Delete any pod left by an interrupted command: it would read and delete the result on the node before the new pod could.
        await RemoveAsync(cancellationToken);
        var secret = new Secret
        {
            Metadata = Metadata(),
            Data = new Dictionary<string, byte[]>(StringComparer.Ordinal)
            {
                [TaskPodProgram.TaskName] = JsonSerializer.SerializeToUtf8Bytes(task, NodeTaskJson.Default.NodeTask),
            },
        };
        await cluster.RetryAsync(() => _api.TryCreateAsync(ResourceTypes.Secrets, secret, cancellationToken), cancellationToken);
        await cluster.ApplyAsync(Manifest(), cancellationToken);

        NodeTaskResult? result = null;
        string? said = null;
        await new Polling(time, TimeSpan.FromMilliseconds(500)).UntilAsync(
            $"the task on {task.Node.Name}",
            task.IsCheck ? CheckLimit : Limit,
            async token => (result = await ResultAsync(token)) is null ? _progress : null,
            line =>
            {
                if (line != said)
                    report(said = line);
            },
            "Read `journalctl -u cpctl-task` on the node, or delete its Node if it is lost. Then run the same command again.",
            cancellationToken
        );
        await RemoveAsync(cancellationToken);
        return result!;
    }

    private ObjectMeta Metadata() =>
        new()
        {
            Namespace = Namespace,
            Name = _name,
            Labels = new Dictionary<string, string>(StringComparer.Ordinal) { [NodeLabel] = task.Node.Name },
        };

    /// <summary>The pod's manifest. The pod reads its adoption or ejection task from a Secret, and runs again after a reboot.</summary>
    private JsonObject Manifest()
    {
        var pod = PrivilegedPod.Manifest(Metadata(), task.Node.Name, task.Spec.Images.Cpctl, "task-pod");
        var spec = pod["spec"]!;
        spec["restartPolicy"] = "OnFailure";
        spec["volumes"] = Yaml.Read($$"""[{name: task, secret: {secretName: {{_name}} } }]""");
        spec["containers"]![0]!["volumeMounts"] = Yaml.Read(
            $$"""[{name: task, mountPath: {{TaskPodProgram.TaskDirectory}}, readOnly: true}]"""
        );
        return pod;
    }

    /// <returns>The result of the pod's task; null while the task runs, and while the API does not answer.</returns>
    private async Task<NodeTaskResult?> ResultAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (await _api.TryGetAsync(ResourceTypes.Pods, Namespace, _name, cancellationToken) is not { } pod)
                return new(task.Id, $"pod {Namespace}/{_name} was deleted");
            if (PrivilegedPod.StartProblem(pod) is { } problem)
                return new(task.Id, problem);

            var container = pod.Status?.ContainerStatuses is [var only, ..] ? only : null;
            switch (container?.State)
            {
                case { Terminated: { ExitCode: 0, Message: ['{', ..] message } }:
                    return JsonSerializer.Deserialize(message, NodeTaskJson.Default.NodeTaskResult);
                case { Terminated: { ExitCode: not 0 } ended } when container.RestartCount >= 2:
                    return new(task.Id, $"the task's pod fails: {ended.Message ?? ended.Reason}");
                case { Waiting: null, Terminated: null } when !task.IsCheck:
                    using (var limit = new TimeoutToken(LogLimit, time, cancellationToken))
                    {
                        var log = await _api.GetRawAsync($"{ResourceTypes.Pods.Path(Namespace, _name, "log")}?tailLines=1", limit.Token);
                        _progress = log.Trim() is { Length: > 0 } line ? line : _progress;
                    }

                    break;
            }
        }
        catch (Exception e)
            when (e is KubernetesApiException or KubernetesTransportException or OperationCanceledException
                && !cancellationToken.IsCancellationRequested
            )
        {
            // Ignore the error, because the next poll repeats the request.
        }

        return null;
    }

    private async Task RemoveAsync(CancellationToken cancellationToken)
    {
        await RemoveAsync(ResourceTypes.Pods);
        await RemoveAsync(ResourceTypes.Secrets);

        Task RemoveAsync<T>(ResourceType<T> type)
            where T : class, IKubeObject =>
            cluster.RetryAsync(
                async () =>
                {
                    foreach (var one in await _api.ListAllAsync(type, Namespace, $"{NodeLabel}={task.Node.Name}", cancellationToken))
                        await _api.DeleteAsync(type, Namespace, one.Metadata.Name!, cancellationToken);
                    return true;
                },
                cancellationToken
            );
    }
}

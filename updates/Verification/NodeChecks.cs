using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Updates.Verification;

/// <summary>Checks each node's kubelet and runtime: a pod starts, and the API server gets its logs.</summary>
internal sealed class NodeChecks(IKubernetesClient api, CheckRunner runner, TestManifests manifests, string ns, AgentImages images)
{
    private const string Prefix = "node-";
    private const int PodsAtOnce = 20;

    /// <summary>The test pods that <see cref="StartAsync"/> has started.</summary>
    public NodeTestPods Running { get; private set; } = new([]);

    public async Task<CheckFindings> StartAsync(IReadOnlyList<KubeNode> nodes, CancellationToken cancellationToken)
    {
        var ready = nodes.Where(node => PodDiagnosis.OfNode(node) is null).Select(node => node.Metadata.Name!).Index();
        var wanted = ready.Select(node => manifests.PodOn(node.Item, $"{Prefix}{node.Index}", images.On(node.Item)));
        foreach (var batch in wanted.Chunk(PodsAtOnce))
            await Task.WhenAll(batch.Select(pod => api.CreateAsync(TestResourceTypes.Pods, pod, cancellationToken)));
        var pods = await runner.UntilAsync(
            () => ListAsync(cancellationToken),
            seen => seen.All(pod => IsRunning(pod) || pod.Status?.Phase == "Failed"),
            cancellationToken
        );
        var running = pods.Where(IsRunning).Select(pod => new NodeTestPod(pod.Spec!.NodeName!, pod.Metadata.Name!, pod.Status!.PodIP!));
        Running = new([.. running.OrderBy(pod => pod.Node, StringComparer.Ordinal)]);
        var problems = nodes.Select(PodDiagnosis.OfNode).OfType<Finding>().ToList();
        if (pods.Count > Running.Count)
        {
            // Fetch the Nodes again for the diagnosis: a stopped kubelet makes its Node NotReady only after a delay.
            var events = await api.ListAllAsync(ResourceTypes.Events, ns, null, cancellationToken);
            var now = await api.ListAllAsync(ResourceTypes.Nodes, null, null, cancellationToken);
            var silent = pods.Where(pod => !IsRunning(pod));
            problems.AddRange(
                silent.Select(pod => PodDiagnosis.Of(pod, events, now.FirstOrDefault(node => node.Metadata.Name == pod.Spec?.NodeName)))
            );
        }

        return CheckFindings.Of(Detail(Running.Count, nodes), [.. problems.OrderBy(problem => problem.About, StringComparer.Ordinal)]);
    }

    public Task<CheckFindings> LogsAsync(CancellationToken cancellationToken) =>
        Running.CheckAsync(async pod =>
        {
            var log = await runner.UntilAsync(
                () => api.GetRawAsync(ResourceTypes.Pods.Path(ns, pod.Name, "log"), cancellationToken),
                IsComplete,
                cancellationToken
            );
            return IsComplete(log)
                ? []
                :
                [
                    new(
                        Severity.Error,
                        pod.Node,
                        "the pod's log lacks what the pod has written",
                        $"Check the container runtime on {pod.Node}: `journalctl -u kubelet`."
                    ),
                ];
        });

    private async Task<IReadOnlyList<Pod>> ListAsync(CancellationToken cancellationToken) =>
        [
            .. (await api.ListAllAsync(ResourceTypes.Pods, ns, null, cancellationToken)).Where(pod =>
                pod.Metadata.Name!.StartsWith(Prefix, StringComparison.Ordinal)
            ),
        ];

    private bool IsComplete(string log) => log.Contains(TestPodProgram.ReadyLine(ns), StringComparison.Ordinal);

    private static string Detail(int running, IReadOnlyList<KubeNode> nodes)
    {
        var cordoned = nodes.Where(node => node.Spec?.Unschedulable == true).Select(node => node.Metadata.Name).ToArray();
        return $"{running} of {nodes.Count} nodes start a pod{(cordoned.Length > 0 ? $"; cordoned: {string.Join(", ", cordoned)}" : "")}";
    }

    private static bool IsRunning(Pod pod) => pod.Status is { Phase: "Running", PodIP.Length: > 0 };
}

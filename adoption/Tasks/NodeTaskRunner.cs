using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Cpctl.Adoption.Access;
using Cpctl.Adoption.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Adoption.Tasks;

/// <summary>Runs tasks on the cluster's nodes: directly on this one, and through a <see cref="TaskPod"/> on the others.</summary>
internal sealed class NodeTaskRunner(NodeServices services, ClusterAdminAccess cluster)
{
    /// <summary>How many nodes are checked at a time.</summary>
    private const int Parallel = 10;

    private const string Group = "rbac.authorization.k8s.io";

    /// <summary>The nodes that were compared with their earlier state, and had only the predicted differences.</summary>
    private readonly ConcurrentQueue<string> _compared = new();

    /// <summary>The line of the closing message about the compared nodes.</summary>
    public string ComparisonText =>
        _compared.IsEmpty ? "" : $"The comparison is empty for {string.Join(", ", _compared)}: nothing changed but what was planned.\n";

    /// <summary>The name of the node on which the command runs.</summary>
    public string Own { get; } = NodeIdentity.TryLoad(services.Paths)?.Name ?? KubeadmNode.Read(services.Paths, services.Host).Name;

    /// <summary>Creates cpctl's namespace, and exempts it from Pod Security, because its pods need access to the host.</summary>
    /// <returns>Whether the namespace was newly created.</returns>
    public async Task<bool> EnsureNamespaceAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        var (api, name) = (cluster.Api, WellKnownNames.SystemNamespace);

        // Finish the deletion that an earlier command began, because a terminating namespace accepts no objects.
        var present = await api.TryGetAsync(ResourceTypes.Namespaces.Path(null, name), cancellationToken);
        if (present?["metadata"]?["deletionTimestamp"] is not null)
            await DeleteNamespaceAsync(progress, cancellationToken);

        var isNew = await api.TryCreateAsync(
            ResourceTypes.Namespaces,
            new Namespace { Metadata = new ObjectMeta { Name = name } },
            cancellationToken
        );
        var labels = new JsonObject { ["pod-security.kubernetes.io/enforce"] = "privileged" };
        await api.MergePatchAsync(
            ResourceTypes.Namespaces,
            null,
            name,
            new JsonObject { ["metadata"] = new JsonObject { ["labels"] = labels } },
            cancellationToken
        );
        return isNew;
    }

    /// <summary>Deletes cpctl's namespace, and waits a minute at most until it is gone.</summary>
    public async Task DeleteNamespaceAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        var (api, name) = (cluster.Api, WellKnownNames.SystemNamespace);
        await cluster.RetryAsync(() => api.DeleteAsync(ResourceTypes.Namespaces, null, name, cancellationToken), cancellationToken);
        try
        {
            await new Polling(services.Time, TimeSpan.FromMilliseconds(500)).UntilAsync(
                $"namespace {name} to go",
                TimeSpan.FromMinutes(1),
                async token => await cluster.RetryAsync(() => IsGoneAsync(token), token) ? null : $"Kubernetes deletes namespace {name}",
                progress.Report,
                $"`kubectl describe namespace {name}` shows why it stays.",
                cancellationToken
            );
        }
        catch (CpctlException e)
        {
            progress.Warn($"{e.What}. {e.Remedy}");
        }
    }

    /// <summary>
    /// Whether a terminating namespace is empty, and stays only because an aggregated API is down. cpctl stores nothing in such an API.
    /// </summary>
    internal static bool WaitsOnlyForDiscovery(JsonObject ns) =>
        (ns["status"]?["conditions"]?.AsArray() ?? []).Where(one => $"{one?["status"]}" == "True").Select(one => $"{one?["type"]}").ToList()
            is ["NamespaceDeletionDiscoveryFailure"];

    /// <summary>Whether cpctl's namespace is gone. Finishes a deletion that Kubernetes would never finish.</summary>
    private async Task<bool> IsGoneAsync(CancellationToken cancellationToken)
    {
        var path = ResourceTypes.Namespaces.Path(null, WellKnownNames.SystemNamespace);
        if (await cluster.Api.TryGetAsync(path, cancellationToken) is not { } ns)
            return true;
        if (!WaitsOnlyForDiscovery(ns))
            return false;

        try
        {
            ns["spec"] = new JsonObject();
            await cluster.Api.WriteAsync(HttpMethod.Put, $"{path}/finalize", ns, "cpctl", cancellationToken);
        }
        catch (KubernetesApiException e) when (e.IsConflict || e.IsNotFound)
        {
            // Ignore the error, because the next poll reads the namespace again.
        }

        return false;
    }

    public Task<NodeTaskResult> RunAsync(NodeTask task, Action<string> report, CancellationToken cancellationToken) =>
        task.Node.Name == Own
            ? new NodeTaskSystemdUnit(services).RunAsync(task, CpctlHostInstaller.OfThisProcess(), report, cancellationToken)
            : new TaskPod(cluster, task, services.Time).RunAsync(report, cancellationToken);

    /// <summary>
    /// Runs a task that compares its node before and after the change. For that time, a worker gets RBAC permission to read its own
    /// kubelet's /configz, which the Node authorizer does not allow. If interrupted, leaves the worker's RBAC objects in place for the
    /// running task. The next run or an abort deletes them.
    /// </summary>
    public async Task<NodeTaskResult> RunComparingAsync(NodeTask task, Action<string> report, CancellationToken cancellationToken)
    {
        var (node, name) = (task.Node.Name, $"cpctl:configz:{task.Node.Name}");
        string[] manifests =
        [
            $$"""
                {"kind": "ClusterRole", "apiVersion": "{{Group}}/v1", "metadata": {"name": "{{name}}"},
                 "rules": [{"apiGroups": [""], "resources": ["nodes/proxy"], "resourceNames": ["{{node}}"], "verbs": ["get"]}]}
                """,
            $$"""
                {"kind": "ClusterRoleBinding", "apiVersion": "{{Group}}/v1", "metadata": {"name": "{{name}}"},
                 "roleRef": {"apiGroup": "{{Group}}", "kind": "ClusterRole", "name": "{{name}}"},
                 "subjects": [{"apiGroup": "{{Group}}", "kind": "User", "name": "system:node:{{node}}"}]}
                """,
        ];
        JsonObject[] grant = [.. manifests.Where(_ => task.Node.IsWorker).Select(text => StrictJson.Parse(text)!.AsObject())];
        foreach (var manifest in grant)
            await cluster.ApplyAsync(manifest, cancellationToken);
        var result = await RunAsync(task, report, cancellationToken);
        if (result is { IsCompared: true, Problem: null })
            _compared.Enqueue(node);
        foreach (var type in grant.Select(manifest => ResourceTypes.Any(Group, "v1", $"{manifest["kind"]}s".ToLowerInvariant(), false)))
            await cluster.RetryAsync(() => cluster.Api.DeleteAsync(type, null, name, cancellationToken), cancellationToken);
        return result;
    }

    /// <summary>Changes a batch and waits until its Nodes are Ready again, so that no two batches are unavailable at once.</summary>
    public Task UntilReadyAgainAsync(NodeBatch batch, Func<Task> change, IPhaseProgress progress, CancellationToken cancellationToken) =>
        new NodeReadyWaiter(cluster.Api, services.Time, progress.Report).AroundAsync(
            batch.Nodes.Select(node => node.Name),
            change,
            cancellationToken
        );

    /// <summary>Runs a check on every node.</summary>
    /// <returns>The results by the node's name.</returns>
    /// <exception cref="CpctlException">Exit code 3: a node failed the check. The message lists the problems of all nodes.</exception>
    public async Task<IReadOnlyDictionary<string, NodeTaskResult>> CheckAsync(
        IEnumerable<NodeTask> checks,
        string refusal,
        IPhaseProgress progress,
        CancellationToken cancellationToken
    )
    {
        var results = new SortedDictionary<string, NodeTaskResult>(StringComparer.Ordinal);
        foreach (var batch in checks.Chunk(Parallel))
        {
            progress.Report($"checking {NameList.Of(batch.Select(check => check.Node.Name))}");
            var found = await Task.WhenAll(
                batch.Select(check => RunAsync(check, line => progress.Report($"{check.Node.Name}: {line}"), cancellationToken))
            );
            foreach (var (check, result) in batch.Zip(found))
                results[check.Node.Name] = result;
        }

        string[] problems = [.. from result in results from line in result.Value.Problem?.Split('\n') ?? [] select $"{result.Key}: {line}"];
        return problems.Length == 0
            ? results
            : throw new CpctlException(
                ExitCode.Refused,
                refusal,
                string.Join('\n', problems),
                "Correct this, then run the same command again."
            );
    }
}

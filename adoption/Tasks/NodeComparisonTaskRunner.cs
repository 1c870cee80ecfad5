using System.Text.Json.Nodes;
using Cpctl.Adoption.Access;
using Cpctl.Adoption.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Adoption.Tasks;

/// <summary>
/// Runs a task that compares its node before and after the change. For that time, a worker gets RBAC permission to read its own kubelet's
/// /configz, which the Node authorizer does not allow.
/// </summary>
internal static class NodeComparisonTaskRunner
{
    private const string Group = "rbac.authorization.k8s.io";

    /// <summary>
    /// If interrupted, leaves the worker's RBAC objects in place for the running task. The next run or an abort deletes them.
    /// </summary>
    public static async Task<NodeTaskResult> RunAsync(
        ClusterAdminAccess cluster,
        NodeTaskRunner tasks,
        NodeTask task,
        Action<string> report,
        CancellationToken cancellationToken
    )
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
        var result = await tasks.RunAsync(task, report, cancellationToken);
        if (result is { IsCompared: true, Problem: null })
            tasks.Compared.Enqueue(node);
        foreach (var type in grant.Select(manifest => ResourceTypes.Any(Group, "v1", $"{manifest["kind"]}s".ToLowerInvariant(), false)))
            await cluster.RetryAsync(() => cluster.Api.DeleteAsync(type, null, name, cancellationToken), cancellationToken);
        return result;
    }
}

using System.Text.Json.Nodes;
using Cpctl.Adoption.Access;
using Cpctl.Adoption.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.OwnObjects;
using Cpctl.Etcd.Membership;
using Cpctl.KubeClient;
using Cpctl.NodeLocal.Phases;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Rbac;

namespace Cpctl.Adoption.Tasks;

/// <summary>The part that an abort and an ejection share: returns every node to kubeadm, then deletes cpctl's objects.</summary>
internal sealed class ClusterReturnToKubeadm(ClusterAdminAccess cluster, NodeTaskRunner tasks, AdoptionRecord record)
{
    private const string Workers = "workers";

    private AdoptionRecord _record = record;

    /// <summary>
    /// One step per node that returns it to kubeadm. Workers go first, because their kubelets reach the API under a name that only cpctl's
    /// certificates have.
    /// </summary>
    public IReadOnlyList<AdoptionPhase> NodeSteps =>
        [
            .. from workers in _record.Changed.Where(node => node.IsWorker).GroupBy(_ => Workers, StringComparer.Ordinal)
            select new AdoptionPhase(Workers, (progress, token) => ReturnAsync([.. workers], progress, token)),
            .. from node in _record.Changed
            where !node.IsWorker
            select new AdoptionPhase($"node {node.Name}", (progress, token) => ReturnAsync([node], progress, token)),
        ];

    public AdoptionPhase LastStep => new("objects", RemoveObjectsAsync);

    /// <summary>Records the start of an abort, unless the original files of an adopted node can't be restored.</summary>
    public async Task BeginAbortAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        var present = await PresentAsync(cancellationToken);
        var checks =
            from node in _record.Changed
            where _record.Adopted.Contains(node.Name) && present.Contains(node.Name)
            select _record.TaskFor(node, NodeTaskKind.CheckAbort);
        await tasks.CheckAsync(checks, "the adoption can't be aborted", progress, cancellationToken);
        await _record.SaveAsync(cluster, cancellationToken);
    }

    private async Task<HashSet<string>> PresentAsync(CancellationToken cancellationToken) =>
        [
            .. from node in await cluster.RetryAsync(
                () => cluster.Api.ListAllAsync(ResourceTypes.Nodes, null, null, cancellationToken),
                cancellationToken
            )
            select node.Metadata.Name!,
        ];

    private async Task ReturnAsync(IReadOnlyList<NodeTaskTarget> nodes, IPhaseProgress progress, CancellationToken cancellationToken)
    {
        var present = await PresentAsync(cancellationToken);
        var action = _record.Kind == AdoptionOperation.Ejection ? NodeTaskKind.Eject : NodeTaskKind.Abort;
        NodeTaskTarget[] gone = [.. nodes.Where(node => !present.Contains(node.Name))];
        foreach (var left in gone)
            progress.Warn($"{left.Name} has left the cluster, and keeps its files");
        if (gone.Length > 0)
            await SaveAsync(gone);
        foreach (var batch in NodeBatch.Split([.. nodes.Except(gone)], _record.ReadSpec().Rollout))
        {
            await tasks.UntilReadyAgainAsync(
                batch,
                () => batch.RunAsync(ChangeAsync, SaveAsync, Failure, progress.Report),
                progress,
                cancellationToken
            );
        }

        async Task<string?> ChangeAsync(NodeTaskTarget node, Action<string> report) =>
            (await tasks.RunComparingAsync(_record.TaskFor(node, action), report, cancellationToken)).Problem;

        async Task SaveAsync(IReadOnlyList<NodeTaskTarget> done) =>
            _record = await done.Aggregate(_record, (rest, node) => rest.Without(node)).SaveAsync(cluster, cancellationToken);

        static CpctlException Failure(string names, string problems) =>
            new(
                ExitCode.Failed,
                $"the return of {names} to kubeadm failed",
                problems,
                "Correct this, or delete a Node whose machine is lost. Then run the same command again: it continues where it stopped."
            );
    }

    /// <summary>
    /// Deletes cpctl's objects. The namespace goes last, because it holds the record from which an interrupted command resumes.
    /// </summary>
    private async Task RemoveObjectsAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        var api = cluster.Api;
        progress.Report("deleting cpctl's definitions and roles");
        var flow = await cluster.RetryAsync(() => FlowControlObjects.ManifestsAsync(api, cancellationToken), cancellationToken);
        var agents = await cluster.ManagedNodesAsync(cancellationToken);
        IEnumerable<JsonObject> manifests = [.. agents.SelectMany(ClusterRbac.ForAgent), .. CrdRbacManifests.ToCheck(), .. flow];

        // Delete cpctl's objects. An ejection keeps the administrators' binding: users may still have an admin.conf that cpctl issued.
        foreach (
            var manifest in manifests.Where(one => _record.Kind == AdoptionOperation.Abort || Name(one) != LeafCatalog.AdministratorsGroup)
        )
        {
            var (version, ns) = (manifest["apiVersion"]!.ToString().Split('/'), (string?)manifest["metadata"]!["namespace"]);
            var type = ResourceTypes.Any(
                version.Length > 1 ? version[0] : "",
                version[^1],
                $"{manifest["kind"]}s".ToLowerInvariant(),
                ns is not null
            );
            await cluster.RetryAsync(() => api.DeleteAsync(type, ns, Name(manifest), cancellationToken), cancellationToken);
        }

        if (await api.TryGetAsync(ResourceTypes.ConfigMaps, ClusterInfo.Namespace, ClusterInfo.Name, cancellationToken) is not null)
        {
            var patch = new JsonObject { ["data"] = new JsonObject { ["clusterId"] = null } };
            await api.MergePatchAsync(ResourceTypes.ConfigMaps, ClusterInfo.Namespace, ClusterInfo.Name, patch, cancellationToken);
        }

        // Use any member if no leader is seen, as when a return to etcd's service has deleted the certificate. Open clients still have it.
        var leader = (await cluster.ObserveAsync(cancellationToken)).Leader?.Info.ClientUrl;
        await cluster.Etcd.At(leader ?? cluster.EtcdEndpoints[0]).DeleteAsync(EtcdGateStore.Key, cancellationToken);
        await tasks.DeleteNamespaceAsync(progress, cancellationToken);

        static string Name(JsonObject manifest) => manifest["metadata"]!["name"]!.ToString();
    }
}

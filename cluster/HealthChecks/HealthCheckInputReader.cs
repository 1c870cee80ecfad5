using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Manifests;
using Cpctl.KubeClient;

namespace Cpctl.Cluster.HealthChecks;

/// <summary>
/// Fetches the objects that show whether components and add-ons work, and passes them to the checks. Lists come from the API server's
/// cache. Polling costs less than watching, because leases change every two seconds.
/// </summary>
/// <param name="reapply">Asks for the manifests to be applied again.</param>
internal sealed class HealthCheckInputReader(IKubernetesClient client, Action reapply, TimeProvider time)
{
    /// <summary>A list of up to this many pods is fetched in every round of health checks; longer lists are fetched less often.</summary>
    private const int ShortList = 100;

    private static readonly TimeSpan LongListInterval = TimeSpan.FromMinutes(1);
    private static readonly ListOptions Cached = new() { ResourceVersion = "0" };

    private readonly StuckDeploymentFinder _deployments = new(client);
    private readonly HashSet<string> _seen = new(StringComparer.Ordinal);
    private readonly AddOnDeletionDetector _deletions = new(client);
    private long? _longQueueAt;

    public async Task<IReadOnlyList<TimedFinding>> CheckAsync(ObservedCluster cluster, CancellationToken cancellationToken)
    {
        List<TimedFinding> findings = [];
        foreach (var component in StuckComponentCheck.WithLease(cluster.Spec))
        {
            var lease = await client.TryGetAsync(ResourceTypes.Leases, ObservedAddOn.Namespace, component, cancellationToken);
            findings.AddRange(StuckComponentCheck.OfLease(cluster, component, lease));
        }

        findings.AddRange(await CheckSchedulerAsync(cluster, cancellationToken));
        ObservedAddOn[] addOns =
        [
            .. await ReadAsync(ResourceTypes.DaemonSets, cluster, cancellationToken),
            .. await ReadAsync(ResourceTypes.Deployments, cluster, cancellationToken),
        ];
        if (await _deletions.HasNewDeletionAsync(addOns, cancellationToken))
            reapply();
        _seen.UnionWith(addOns.Select(addOn => addOn.Set));
        findings.AddRange(AddOnHealthCheck.Missing(cluster, addOns, _seen));
        findings.AddRange(addOns.SelectMany(addOn => AddOnHealthCheck.Of(cluster, addOn)));

        // Skip DaemonSets whose pods are rejected: older Kubernetes writes no status for them, though the controller manager works.
        foreach (var addOn in addOns.Where(addOn => addOn is { IsDaemonSet: true, Workload.IsUnobserved: true, Refusal: null }))
            findings.AddRange(StuckComponentCheck.OfControllers(cluster, ResourceTypes.DaemonSets.Kind, addOn.Workload));
        if (await _deployments.NextAsync(cancellationToken) is { } lagging)
            findings.AddRange(StuckComponentCheck.OfControllers(cluster, ResourceTypes.Deployments.Kind, lagging));
        return findings;
    }

    /// <summary>Returns the namespace and name of one NetworkPolicy; null if the cluster has none.</summary>
    public async Task<string?> FirstNetworkPolicyAsync(CancellationToken cancellationToken)
    {
        var policies = await client.ListAsync(ResourceTypes.NetworkPolicies, null, new ListOptions { Limit = 1 }, cancellationToken);
        return policies.Items.Select(policy => $"{policy.Metadata.Namespace}/{policy.Metadata.Name}").FirstOrDefault();
    }

    private async Task<IReadOnlyList<TimedFinding>> CheckSchedulerAsync(ObservedCluster cluster, CancellationToken cancellationToken)
    {
        if (_longQueueAt is { } at && time.GetElapsedTime(at) < LongListInterval)
            return [];

        var selection = Cached with { FieldSelector = "spec.nodeName=,spec.schedulerName=default-scheduler,status.phase=Pending" };
        var pending = (await client.ListAsync(ResourceTypes.Pods, null, selection, cancellationToken)).Items;
        TimedFinding[] findings = [.. StuckComponentCheck.OfScheduler(cluster, pending)];

        // List a long queue of pending pods less often, because many pods that fit no node may wait for a long time.
        _longQueueAt = pending.Count > ShortList && findings.Length == 0 ? time.GetTimestamp() : null;
        return findings;
    }

    private async Task<IReadOnlyList<ObservedAddOn>> ReadAsync(
        ResourceType<Workload> type,
        ObservedCluster cluster,
        CancellationToken cancellationToken
    )
    {
        var set = type == ResourceTypes.DaemonSets ? ManifestsReference.KubeProxy : ManifestsReference.Dns;
        var own = Cached with { LabelSelector = $"{ManifestApplyPreparer.Label}={set}" };
        List<ObservedAddOn> addOns = [];
        foreach (var workload in (await client.ListAsync(type, ObservedAddOn.Namespace, own, cancellationToken)).Items)
        {
            var addOn = new ObservedAddOn(set, workload with { Kind = type.Kind }, null);
            var unexplained = addOn.Desired - workload.Status.NumberAvailable - cluster.KubeNodes.Count(node => !node.IsReady());
            var isLarge = addOn is { IsDaemonSet: true, Desired: > ShortList };
            addOns.Add(
                isLarge && unexplained <= 0 ? addOn : await WithPodsAsync(addOn, isLarge ? unexplained : null, cluster, cancellationToken)
            );
        }

        return addOns;
    }

    /// <param name="unexplained">For a large DaemonSet, the number of its unavailable pods on Ready nodes; otherwise null.</param>
    private async Task<ObservedAddOn> WithPodsAsync(
        ObservedAddOn addOn,
        int? unexplained,
        ObservedCluster cluster,
        CancellationToken cancellationToken
    )
    {
        if (addOn.Workload.Spec.Selector?.MatchLabels is not { Count: > 0 } labels)
            return addOn;

        var selection = Cached with { LabelSelector = string.Join(',', labels.Select(label => $"{label.Key}={label.Value}")) };

        // Pods restart after a node's reboot. If pods on drained nodes account for all unavailable ones, skip listing the other pods.
        List<Pod> drained = [];
        var nodes = cluster.KubeNodes.Where(node => unexplained > 0 && node.IsReady() && ObservedCluster.IsDrained(node));
        foreach (var node in nodes.Take(ShortList))
            drained.AddRange(await ListAsync(selection with { FieldSelector = $"spec.nodeName={node.Metadata.Name}" }));

        var isPartial = drained.Count(pod => !ObservedAddOn.IsReady(pod)) >= unexplained;
        var found = addOn with { Pods = isPartial ? drained : await ListAsync(selection), IsPartial = isPartial };
        if (!found.Workload.IsUnobserved && !AddOnHealthCheck.Of(cluster, found).Any())
            return found;

        var warnings = new ListOptions { FieldSelector = "type=Warning" };
        return found with
        {
            Warnings = await client.ListSelectedAsync(ResourceTypes.Events, ObservedAddOn.Namespace, warnings, cancellationToken),
        };

        async Task<IReadOnlyList<Pod>> ListAsync(ListOptions options) =>
            (await client.ListAsync(ResourceTypes.Pods, ObservedAddOn.Namespace, options, cancellationToken)).Items;
    }
}

using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Cluster.Nodes;

/// <summary>
/// Deletes the pods whose Node cpctl has deleted. Kubernetes' pod garbage collector waits up to a minute, in which these pods count as
/// ready replicas. The deletion is graceful, because an unreachable machine may still run the pods. Services and ReplicaSets stop counting
/// a terminating pod at once, but its object and tokens stay until a kubelet has stopped it or the collector removes it. So a StatefulSet
/// replaces no pod sooner than it would without cpctl.
/// </summary>
public sealed class OrphanedPodDeleter(IKubernetesClient api, TimeProvider time)
{
    /// <summary>The most deletions in flight, so that a node's pods do not all reach the API server and its webhooks at once.</summary>
    private const int Concurrency = 16;

    /// <summary>
    /// The time limit for deleting orphaned pods, so that a dead webhook can't block a node's removal or a restore. The pod garbage
    /// collector deletes the pods that remain.
    /// </summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(20);

    /// <summary>Deletes the pods of one node, unless its Node exists.</summary>
    /// <returns>A warning if pods may remain; otherwise null.</returns>
    public Task<string?> DeleteOnAsync(string node, CancellationToken cancellationToken) =>
        DeleteAsync(new ListOptions { FieldSelector = $"spec.nodeName={node}" }, name => name == node, cancellationToken);

    /// <summary>Deletes the pods that are bound to Nodes which do not exist in the restored data.</summary>
    /// <param name="restoring">This machine's node name. Pods bound to it are kept: its kubelet runs them, as after a reboot.</param>
    /// <returns>A warning if pods may remain; otherwise null.</returns>
    public Task<string?> DeleteAfterRestoreAsync(string restoring, CancellationToken cancellationToken) =>
        DeleteAsync(new ListOptions(), name => name != restoring, cancellationToken);

    /// <summary>
    /// Whether to delete a pod. A StatefulSet's pod without a grace period is skipped: its object would vanish at once, and its replacement
    /// could start while it still runs.
    /// </summary>
    private static bool IsDue(Pod pod) =>
        pod.Metadata.DeletionTimestamp is null
        && (pod.Spec?.TerminationGracePeriodSeconds != 0 || pod.Metadata.OwnerReferences?.Any(one => one.Kind == "StatefulSet") != true);

    private async Task<string?> DeleteAsync(ListOptions selection, Func<string, bool> isSelected, CancellationToken cancellationToken)
    {
        using var limit = new TimeoutToken(Limit, time, cancellationToken);
        string? problem = null;
        try
        {
            var pods = await api.ListSelectedAsync(ResourceTypes.Pods, null, selection, limit.Token);
            var due = pods.Where(pod => pod.Spec?.NodeName is { Length: > 0 } node && isSelected(node) && IsDue(pod));
            foreach (var onNode in due.GroupBy(pod => pod.Spec!.NodeName!, StringComparer.Ordinal))
            {
                if (await api.TryGetAsync(ResourceTypes.Nodes, null, onNode.Key, limit.Token) is not null)
                    continue;
                foreach (var batch in onNode.Chunk(Concurrency))
                {
                    var refusals = await Task.WhenAll(batch.Select(pod => TryDeleteAsync(pod, limit.Token)));
                    problem ??= Array.Find(refusals, refusal => refusal is not null);
                }
            }
        }
        catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException)
        {
            problem ??= e.Message;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            problem ??= $"their deletion took more than {GoDuration.Format(Limit)}";
        }

        return problem is null ? null : $"pods of removed nodes stay until Kubernetes deletes them, in about a minute: {problem}";
    }

    /// <returns>The API server's refusal; null if the pod is deleted or has been replaced.</returns>
    private async Task<string?> TryDeleteAsync(Pod pod, CancellationToken cancellationToken)
    {
        try
        {
            await api.DeleteAsync(ResourceTypes.Pods, pod, cancellationToken);
            return null;
        }
        catch (KubernetesApiException e)
        {
            return e.IsConflict ? null : e.Message;
        }
    }
}

using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.StaticPods.Rollouts;

/// <summary><c>cpctl rollout retry</c>: makes nodes retry their failed revision by incrementing their spec.retry.</summary>
/// <param name="progress">Receives a line for each node that retries.</param>
public sealed class RolloutRetry(IKubernetesClient api, TimeProvider time, TextWriter progress)
{
    /// <summary>The NodePool condition reason for failed labels and taints, which <c>cpctl rollout retry</c> retries.</summary>
    public const string PoolReason = "MarksFailed";

    /// <summary>
    /// How long the command waits for the retries to start. A reachable agent starts within a second; an unreachable one starts when it
    /// returns.
    /// </summary>
    private static readonly TimeSpan BeginsWithin = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    private readonly RolloutObjectReader _objects = new(api);

    /// <summary>
    /// Lets a rollout skip a failed node if the user ran <c>cpctl rollout retry</c> after the node went offline. Only the node's agent can
    /// clear the failure, so the rollout would otherwise stay stopped until the node returns.
    /// </summary>
    public static BatchRolloutNode SkipIfOff(BatchRolloutNode failed, ControlPlaneNode node, ControlPlane cluster) =>
        !failed.Answers
        && node.Status?.LastHeartbeat is { } heartbeat
        && string.CompareOrdinal(LastOf(cluster), CompactTime.Milliseconds(heartbeat)) > 0
            ? failed with
            {
                Failure = null,
                IsSkipped = true,
            }
            : failed;

    /// <summary>The time of the last retry as a <see cref="CompactTime"/>, by the user's clock; empty if there was none.</summary>
    public static string LastOf(ControlPlane cluster) =>
        cluster.Metadata.Annotations?.GetValueOrDefault(BatchRolloutSummary.RetryAnnotation) ?? "";

    /// <param name="dryRun">Only describes the change.</param>
    /// <param name="cancellationToken">Cancels the wait; retries that were already requested continue.</param>
    public async Task RunAsync(bool dryRun, CancellationToken cancellationToken)
    {
        var failed = (await api.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken))
            .Where(HasFailed)
            .OrderBy(node => node.Metadata.Name, StringComparer.Ordinal)
            .ToArray();
        var hasWorker = Array.Exists(failed, node => node.Spec.Role == NodeRoles.Worker);
        var hasOthers = await RetryByAnnotationAsync(hasWorker, dryRun, cancellationToken);
        if (failed.Length == 0 && !hasOthers)
            await progress.WriteLineAsync("nothing to retry: no node failed to apply its target revision", CancellationToken.None);

        foreach (var node in failed)
        {
            var name = node.Metadata.Name!;
            var revision = dryRun
                ? node.Status!.FailedRevision
                : await RetryPipeline.SpecChange.OnConflictAsync(token => RetryAsync(name, token), time, cancellationToken);
            await progress.WriteLineAsync(
                revision is null ? TerminalLine.Of($"{name} no longer needs a retry")
                    : dryRun ? TerminalLine.Of($"would have {name} try revision {revision} once more")
                    : TerminalLine.Of($"{name} tries revision {revision} once more"),
                CancellationToken.None
            );
        }

        if ((failed.Length > 0 || hasOthers) && !dryRun)
            await WaitForBeginAsync([.. failed.Select(node => node.Metadata.Name!)], cancellationToken);
    }

    /// <summary>
    /// Whether the node failed to apply its target revision. A worker's revision numbers are local and can't be compared with the target,
    /// so its agent's phase is checked instead.
    /// </summary>
    private static bool HasFailed(ControlPlaneNode node) =>
        node.Status is { FailedRevision: { } revision } status
        && (node.Spec.Role == NodeRoles.Worker ? status.Phase == AgentPhases.Failed : revision == node.Spec.TargetRevision);

    /// <param name="hasWorker">A worker has failed, so <see cref="SkipIfOff"/> needs the time of this retry.</param>
    /// <returns>
    /// Whether there is a failed rollout to retry: of registries, kube-proxy, DNS, or a pool's labels and taints, or one whose canary node
    /// has left.
    /// </returns>
    private async Task<bool> RetryByAnnotationAsync(bool hasWorker, bool dryRun, CancellationToken cancellationToken)
    {
        var controlPlane = await api.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
        var lines = (controlPlane?.Status?.Rollouts ?? []).Where(line => line.Phase == BatchRolloutSummary.Failed).ToArray();
        List<string> retried = [BatchRolloutSummary.Registries, BatchRolloutSummary.KubeProxy, BatchRolloutSummary.Dns];
        if (Array.Exists(lines, line => line.Name.StartsWith(BatchRolloutSummary.PoolPrefix, StringComparison.Ordinal)))
        {
            retried.AddRange(
                from pool in await api.ListAllAsync(ResourceTypes.NodePools, null, null, cancellationToken)
                where pool.Status?.Conditions.Any(condition => condition.Reason == PoolReason) == true
                select BatchRolloutSummary.PoolPrefix + pool.Metadata.Name
            );
        }

        var failed = lines
            .Select(line => line.Name)
            .Where(retried.Contains)
            .Union(
                from canary in (controlPlane?.Status?.RevisionCanaries ?? []).Concat(controlPlane?.Status?.SettingsCanaries ?? [])
                where canary.HasLeft
                select canary.Change,
                StringComparer.Ordinal
            )
            .ToArray();
        if ((failed.Length > 0 || hasWorker) && !dryRun)
        {
            var patch = MetadataPatch.Annotation(BatchRolloutSummary.RetryAnnotation, CompactTime.Milliseconds(time.GetUtcNow()));
            await api.MergePatchAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, patch, cancellationToken);
        }

        foreach (var name in failed)
        {
            await progress.WriteLineAsync(
                dryRun
                    ? TerminalLine.Of($"would have {name} try its change once more")
                    : TerminalLine.Of($"{name} tries its change once more"),
                CancellationToken.None
            );
        }

        return failed.Length > 0;
    }

    /// <returns>The revision that the node retries; null if the node has left, or got another target meanwhile.</returns>
    private async Task<long?> RetryAsync(string name, CancellationToken cancellationToken)
    {
        if (await api.TryGetAsync(ResourceTypes.ControlPlaneNodes, null, name, cancellationToken) is not { } node || !HasFailed(node))
            return null;

        var patch = new JsonObject { ["spec"] = new JsonObject { ["retry"] = (node.Spec.Retry ?? 0) + 1 } };
        await NodePatch.SendAsync(api, node, patch, cancellationToken);
        return node.Status!.FailedRevision;
    }

    /// <summary>Waits for the retries to start, so that an immediate `cpctl rollout status` does not show the old failure.</summary>
    private async Task WaitForBeginAsync(IReadOnlyCollection<string> nodes, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        while (time.GetElapsedTime(started) < BeginsWithin)
        {
            var report = RolloutReportBuilder.Of(
                await _objects.ControlPlaneAsync(cancellationToken),
                await _objects.NodesAsync(cancellationToken),
                time.GetUtcNow()
            );
            if (report.Phase != RolloutPhase.Failed && !report.Nodes.Any(node => nodes.Contains(node.Name) && node.State == "failed"))
                return;

            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }
}

using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Api.Kubernetes;

namespace Cpctl.StaticPods.Rollouts;

/// <summary><c>cpctl rollout retry</c>: has nodes try once more what they gave up, by raising their spec.retry.</summary>
/// <param name="api">The cluster.</param>
/// <param name="time">Clock.</param>
/// <param name="news">Told which node tries what.</param>
public sealed class RolloutRetry(IKubernetesClient api, TimeProvider time, TextWriter news)
{
    /// <summary>An agent that is heard of begins within a second; one that is not begins when it is back.</summary>
    private static readonly TimeSpan BeginsWithin = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(500);

    private readonly RolloutObjects _objects = new(api);

    /// <param name="dryRun">Only says what would be done.</param>
    /// <param name="cancellationToken">Ends the watching; what was asked for goes on.</param>
    /// <exception cref="CpctlException">Failed (1): a node was changed at the same time.</exception>
    public async Task RunAsync(bool dryRun, CancellationToken cancellationToken)
    {
        var failed = (await _objects.NodesAsync(cancellationToken))
            .Where(node => node.Status?.FailedRevision is { } revision && revision == node.Spec.TargetRevision)
            .ToArray();
        if (failed.Length == 0)
            await news.WriteLineAsync("nothing to retry: no node failed to apply its target revision");

        foreach (var node in failed)
        {
            var (name, revision) = (node.Metadata.Name, node.Spec.TargetRevision);
            if (!dryRun)
                await RetryAsync(node, cancellationToken);
            await news.WriteLineAsync(
                dryRun
                    ? TerminalLine.Of($"would have {name} try revision {revision} once more")
                    : TerminalLine.Of($"{name} tries revision {revision} once more")
            );
        }

        if (failed.Length > 0 && !dryRun)
            await WaitForBeginAsync([.. failed.Select(node => node.Metadata.Name!)], cancellationToken);
    }

    private async Task RetryAsync(ControlPlaneNode node, CancellationToken cancellationToken)
    {
        // Refused when the operator gave the node another target meanwhile: that one needs no retry.
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject { ["resourceVersion"] = node.Metadata.ResourceVersion },
            ["spec"] = new JsonObject { ["retry"] = (node.Spec.Retry ?? 0) + 1 },
        };
        try
        {
            await api.MergePatchAsync(ResourceTypes.ControlPlaneNodes, null, node.Metadata.Name!, patch, cancellationToken);
        }
        catch (KubernetesApiException e) when (e.IsConflict)
        {
            throw new CpctlException(
                ExitCode.Failed,
                $"{node.Metadata.Name} was changed at the same time",
                e.Message,
                "Check `cpctl rollout status`, and try again if the node is still listed as failed.",
                e
            );
        }
    }

    /// <summary>So that a `cpctl rollout status` right afterwards does not find the old failure.</summary>
    private async Task WaitForBeginAsync(IReadOnlyCollection<string> nodes, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        while (time.GetElapsedTime(started) < BeginsWithin)
        {
            var report = RolloutAssessment.Of(
                await _objects.ControlPlaneAsync(cancellationToken),
                await _objects.NodesAsync(cancellationToken),
                time.GetUtcNow()
            );
            if (report.Phase != RolloutPhase.Failed && !report.Nodes.Any(node => nodes.Contains(node.Name) && node.State == "failed"))
                return;

            await Task.Delay(LookAgain, time, cancellationToken);
        }
    }
}

using Cpctl.Agent;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;
using Cpctl.Recovery.Destinations;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Recovery.Rehearsal;

/// <summary>
/// Rehearses the upgrade that the operator is holding back. Every control-plane agent runs this controller, and the first to claim the
/// status by compare-and-swap does the work. etcd's leader and nodes whose rehearsal has failed wait longer, so that others go first.
/// </summary>
/// <param name="rehearse">Rehearses a spec on this node, and returns the findings.</param>
public sealed class RehearsalAgent(
    AgentControllerContext context,
    Func<ControlPlaneSpec, CancellationToken, Task<IReadOnlyList<RehearsalFinding>>> rehearse,
    TimeProvider time
) : IController
{
    /// <summary>After this many failed rehearsals on a node, an automatic update goes on without one, so small nodes get fixes.</summary>
    private const int MostFailures = 5;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    /// <summary>The time limit of a rehearsal. After it, the rehearsing node counts as dead and another node takes over.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(15);

    /// <summary>The head start that etcd's leader gives the other nodes, and the first pause after a failure.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(30);

    /// <summary>The hash of the spec whose rehearsal last failed on this node, and the number of its failures.</summary>
    private (string? Hash, int Count) _failures;

    private long? _dueSince;

    public static ControllerAccessDeclaration Declaration { get; } =
        new("rehearsal", Reads: ["Secret", "ConfigMap"], Writes: [MultiWriterDeclarations.Rehearsal]);

    public string Name => Declaration.Name;

    public Task RunAsync(CancellationToken cancellationToken) =>
        new PeriodicLoop(Name, time) { Limit = Limit * 2 }.RunAsync(RoundAsync, Interval, cancellationToken);

    internal async Task RoundAsync(CancellationToken cancellationToken)
    {
        if (context.ControlPlane is not { Status: { } status } stored)
            return;
        var (controlPlane, node, now) = (EffectiveSpec.Of(stored), context.Node.Name, time.GetUtcNow());
        var seen = stored.Metadata.ResourceVersion;

        // A rehearsal runs within one call of this method, so one that the status still shows as running here was interrupted.
        if (status.Upgrade?.Rehearsal is { Phase: RehearsalPhases.Running } lost && lost.Node == node)
        {
            await ReportAsync(RehearsalStatusWriter.Failed(lost, "the agent was interrupted", now), seen, cancellationToken);
            return;
        }

        if (Due(controlPlane, now) is not { } candidate)
        {
            _dueSince = null;
            return;
        }

        // Keep the reason of the last failure, so that it stays visible during the next attempt.
        var begun = RehearsalStatusWriter.Begun(candidate, status.Version, node, now);
        begun.Message = RehearsalHold.Latest(controlPlane, candidate, now)?.Message;
        var failures = _failures.Hash == begun.SpecHash ? _failures.Count : 0;
        var isLeader = status.Etcd?.Members is { Count: > 1 } members && members.Any(member => member.IsLeader && member.Name == node);
        var delay = (failures > 0 ? Backoff.Delay(failures - 1, Pause, Limit) : TimeSpan.Zero) + (isLeader ? Pause : TimeSpan.Zero);
        _dueSince ??= time.GetTimestamp();
        if (time.GetElapsedTime(_dueSince.Value) < delay)
            return;

        if (!await RehearsalStatusWriter.WriteAsync(context.Client, begun, seen, cancellationToken))
            return;
        var result = await RehearseAsync(candidate, begun, cancellationToken);
        if (result.Phase == RehearsalPhases.Failed && failures + 1 >= MostFailures && candidate.Upgrade?.Rehearse != true)
            result.Phase = RehearsalPhases.Skipped;
        await ReportAsync(result, seen: null, cancellationToken);
    }

    /// <summary>
    /// Returns the spec to rehearse; null if no upgrade needs a rehearsal, or if its rehearsal is running or has finished.
    /// </summary>
    private static ControlPlaneSpec? Due(ControlPlane controlPlane, DateTimeOffset now)
    {
        var isTaken = controlPlane.Status?.Upgrade?.Rehearsal is { Phase: RehearsalPhases.Running } other && now - other.StartedAt < Limit;
        if (isTaken || RehearsalHold.HeldVersion(controlPlane) is not { } version)
            return null;

        // Wait until the operator has seen the latest spec: just after an edit, its status still describes the previous spec.
        var candidate = RehearsalHold.Candidate(controlPlane, version);
        return
            RolloutReportBuilder.PendingGeneration(controlPlane) is not null
            || RehearsalHold.Latest(controlPlane, candidate, now)?.Phase is not (null or RehearsalPhases.Running or RehearsalPhases.Failed)
            ? null
            : candidate;
    }

    private async Task<RehearsalStatus> RehearseAsync(ControlPlaneSpec spec, RehearsalStatus begun, CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(Limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
        try
        {
            return RehearsalStatusWriter.Finished(begun, await rehearse(spec, either.Token), time.GetUtcNow());
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            var why = deadline.IsCancellationRequested ? $"it took over {Limit.TotalMinutes:0} minutes" : BackupFailureClassifier.Why(e);
            return RehearsalStatusWriter.Failed(begun, why ?? e.Message, time.GetUtcNow());
        }
    }

    private async Task ReportAsync(RehearsalStatus result, string? seen, CancellationToken cancellationToken)
    {
        _dueSince = null;
        if (!await RehearsalStatusWriter.WriteAsync(context.Client, result, seen, cancellationToken))
            return;
        var before = _failures.Hash == result.SpecHash ? _failures.Count : 0;
        _failures = (result.SpecHash, result.Phase == RehearsalPhases.Failed ? before + 1 : 0);
    }
}

using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Api.Kubernetes;
using Cpctl.Api.Kubernetes.Runtime;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rollouts;
using Cpctl.StaticPods.Updates.Releases;
using Cpctl.StaticPods.Upgrades;
using Cpctl.StaticPods.Upgrades.Facts;
using Microsoft.Extensions.Logging;

namespace Cpctl.StaticPods.Updates;

/// <summary>
/// Looks for releases, and chooses the one that nodes run, as <see cref="UpdateDecision"/> decides. It writes status.updates alone:
/// revisions and rollouts do the rest, as after an edit. Runs in the operator that leads.
/// </summary>
internal sealed class UpdateController : ControlPlaneController
{
    private static readonly TimeSpan Debounce = TimeSpan.FromMilliseconds(250);

    /// <summary>Windows, and the age of backups and releases, make no event.</summary>
    private static readonly TimeSpan LookAfter = TimeSpan.FromMinutes(1);

    private readonly ClusterCaches _caches;
    private readonly RolloutProgress _progress;
    private readonly IndexWatch _index;
    private readonly UpdateReporter _reporter;
    private readonly UpgradeFactsReader _facts;
    private readonly TimeProvider _time;
    private (string Release, DateTimeOffset Look, string? Refusal)? _plan;

    /// <summary>The caches are run by whoever composes the operator; <paramref name="read"/> is as in <see cref="IndexWatch"/>.</summary>
    public UpdateController(
        IKubernetesClient client,
        EventRecorder recorder,
        ClusterCaches caches,
        RolloutProgress progress,
        Func<UpdatesSpec, CancellationToken, Task<SignedIndex>> read,
        TimeProvider time,
        ILogger<UpdateController> logger
    )
        : base("updates", caches.ControlPlanes, Debounce, time, logger)
    {
        _caches = caches;
        _progress = progress;
        _index = new IndexWatch(read, time, logger);
        _reporter = new UpdateReporter(client, recorder);
        _facts = new UpgradeFactsReader(client);
        _time = time;
        Follow(caches.ControlPlanes, change => change.Object.Spec.Updates is not null || change.Object.Status?.Updates is not null);
        Read(caches.Nodes);
        Read(caches.RevisionSecrets);
        progress.Subscribe(LookAgain);
    }

    protected override async Task<ReconcileResult> ReconcileAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        if (controlPlane.Spec.Updates is not { } updates)
        {
            await _reporter.ReportAsync(controlPlane, null, cancellationToken);
            return ReconcileResult.Done;
        }

        // SpecValid tells of it, and the next edit is looked at.
        if (ControlPlaneRules.Check(controlPlane.Spec).Any(problem => problem.Path.StartsWith("spec.updates", StringComparison.Ordinal)))
            return ReconcileResult.Done;

        var now = _time.GetUtcNow();
        var known = Known(controlPlane.Status?.Updates, updates, now);
        var look = await _index.LookAsync(controlPlane, known.Sequence, cancellationToken);
        if (look.Index is { } index)
            known = known with { Sequence = index.Sequence, LastLookAt = Rfc3339.WholeSecond(look.At) };
        var situation = Situation(controlPlane, known, look, now);
        var next = UpdateDecision.Next(situation with { Refusal = await RefusalAsync(situation, look.At, cancellationToken) });
        if (next.Target is { CompletedAt: null } target && target.SetAt != known.Target?.SetAt)
        {
            // What is known of the plan may be an hour old.
            _plan = null;
            next = UpdateDecision.Next(situation with { Refusal = await RefusalAsync(situation, look.At, cancellationToken) });
        }

        await _reporter.ReportAsync(controlPlane, next, cancellationToken);
        return ReconcileResult.After(LookAfter);
    }

    /// <summary>Another source has numbers of its own. What nodes run, and what failed on them, stays true.</summary>
    private static UpdatesStatus Known(UpdatesStatus? status, UpdatesSpec updates, DateTimeOffset now) =>
        status is not null && status.Source == updates.Source
            ? status
            : new UpdatesStatus
            {
                Source = updates.Source,
                LastLookAt = Rfc3339.WholeSecond(now),
                Target = status?.Target,
                Previous = status?.Previous,
                Failed = status?.Failed ?? [],
            };

    private UpdateSituation Situation(ControlPlane controlPlane, UpdatesStatus known, IndexLook look, DateTimeOffset now)
    {
        var nodes = NodeReader.Read(_caches.Nodes.List(), controlPlane, now);
        var latest = _caches.Revisions.Latest();
        return new UpdateSituation
        {
            ControlPlane = controlPlane,
            Status = known,
            Index = look.Index,
            IndexProblem = look.Problem,
            Release = look.Index is { } index ? ReleaseChoice.Of(index, controlPlane.Spec, known.Failed, now) : null,
            Outcome = TargetOutcome.Of(
                controlPlane.Spec,
                latest is null ? null : (latest.Number, NodeSettings.Of(latest)),
                nodes,
                _progress.Step
            ),
            Nodes = nodes.Count,
            Now = now,
        };
    }

    /// <summary>Reading what a plan is made of takes a list of all nodes: it is done once for each look at the index.</summary>
    private async Task<string?> RefusalAsync(UpdateSituation situation, DateTimeOffset look, CancellationToken cancellationToken)
    {
        if (situation is not { Release: { } release, Status.Target: null or { CompletedAt: not null } })
            return null;
        if (_plan is { } known && known.Release == release.Name && known.Look == look)
            return known.Refusal;
        var target = UpdateDecision.TargetOf(release, situation);
        var plan = UpgradePlan.Of(await _facts.ReadAsync(spec => spec, target, cancellationToken));
        var refused = plan.Findings.Where(finding => finding.Level == UpgradeFindingLevel.Refused).ToArray();
        var refusal = refused.Length == 0 ? null : string.Join("; ", refused.Select(finding => $"{finding.About}: {finding.Text}"));
        _plan = (release.Name, look, refusal);
        return refusal;
    }
}

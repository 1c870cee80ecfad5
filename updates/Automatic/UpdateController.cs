using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.Machines.Pools;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.RevisionStorage;
using Cpctl.StaticPods.Rollouts;
using Microsoft.Extensions.Logging;

namespace Cpctl.Updates.Automatic;

/// <summary>
/// Chooses the release to install and verifies the cluster during the update, as <see cref="AutoUpdatePlanner"/> decides. It only writes
/// status.updates; other controllers roll the versions out, as after a spec change. Runs in the leading operator.
/// </summary>
public sealed partial class UpdateController : ControlPlaneControllerBase
{
    private static readonly TimeSpan Debounce = TimeSpan.FromMilliseconds(250);

    /// <summary>The poll interval: update windows and the age of backups and releases produce no watch events.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMinutes(1);

    /// <summary>
    /// How long the result of the pre-upgrade checks (the upgrade plan) is reused. Planning is expensive: it lists all nodes, and all
    /// objects of APIs that will be removed.
    /// </summary>
    private static readonly TimeSpan PlanLifetime = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan VerifyRetryDelay = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long a cluster verification may keep failing before it is retried less often. One that can't run at all is retried forever.
    /// </summary>
    private static readonly TimeSpan LongVerification = TimeSpan.FromMinutes(10);

    private readonly UpdateCaches _caches;
    private readonly RolloutDecisionStore _progress;
    private readonly UpdateControllerDependencies _sources;
    private readonly ReleaseIndexPoller _index;
    private readonly UpdateVerifier _verifier;
    private readonly UpdateReporter _reporter;
    private ((string Release, DateTimeOffset Look, int Kubelets) Of, long At, IReadOnlyList<UpdateBlocker> Objections)? _plan;

    /// <summary>Creates the controller. The caller runs the caches.</summary>
    public UpdateController(
        IKubernetesClient client,
        EventRecorder recorder,
        UpdateCaches caches,
        RolloutDecisionStore progress,
        UpdateControllerDependencies sources,
        TimeProvider time,
        ILogger<UpdateController> logger
    )
        : base(Declaration.Name, caches.ControlPlanes, Debounce, time, logger)
    {
        (_caches, _progress, _sources) = (caches, progress, sources);
        _index = new ReleaseIndexPoller(sources.ReadIndex, time, logger);
        _verifier = new UpdateVerifier(sources.Verify, time);
        _reporter = new UpdateReporter(client, recorder);
        Follow(caches.ControlPlanes, change => change.Object.Spec.Updates is not null || change.Object.Status?.Updates is not null);
        Follow(caches.Nodes, _ => IsUnderWay());
        Follow(caches.KubeNodes, _ => IsUnderWay());
        Read(caches.Pools);
        Read(caches.RevisionSecrets);
        progress.Subscribe(Enqueue);

        bool IsUnderWay() => caches.ControlPlanes.Get(null, ControlPlane.OnlyName)?.Status?.Updates?.Target is { FinishedAt: null };
    }

    public static ControllerAccessDeclaration Declaration { get; } =
        new(
            "updates",
            Reads: ["ControlPlaneNode", "Node", "NodePool", "Secret", "ConfigMap", "DaemonSet"],
            Writes:
            [
                new(["ControlPlane"], "cluster", ["status.updates"], "the state of automatic updates"),
                new(["objects"], ControllerWriteScope.AnyName, [], "test workloads in a temporary namespace")
                {
                    Subset = "of a verification",
                },
            ]
        );

    /// <summary>The time limit of one reconcile, which may verify the cluster.</summary>
    protected override TimeSpan Limit => TimeSpan.FromMinutes(15);

    protected override async Task<ReconcileResult> ReconcileAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        if (controlPlane.Spec.Updates is not { } updates)
        {
            await _reporter.ReportAsync(controlPlane, null, cancellationToken);
            return ReconcileResult.Done;
        }

        if (!UpdateWindows.AreValid(controlPlane.Spec))
            return ReconcileResult.Done;

        var known = Known(controlPlane.Status?.Updates, updates, Time.GetUtcNow());
        var check = await _index.FetchAsync(controlPlane, known.Sequence, cancellationToken);
        if (check.Index is { } index)
            known = known with { Sequence = index.Sequence, LastLookAt = Rfc3339.WholeSecond(check.At) };
        var situation = Situation(controlPlane, known, check);
        var step = InProgressUpdatePlanner.DueVerification(situation) is { } changed ? VerificationStep.Of(known.Target!, changed) : null;
        var next = await DecideAsync(
            situation with
            {
                Verification = step is null ? null : _verifier.ResultOf(step),
            },
            check.At,
            cancellationToken
        );
        if (await _reporter.ReportAsync(controlPlane, next, cancellationToken) || step is null)
            return ReconcileResult.After(PollInterval);

        // Verify the cluster, then requeue, so that the next reconcile evaluates its result with fresh objects.
        await VerifyAsync(known.Target!, step, cancellationToken);
        Enqueue();
        return ReconcileResult.Done;
    }

    /// <summary>
    /// Returns the status.updates from which this reconcile starts. It is reset if spec.updates.source has changed, because each source
    /// numbers its release indexes separately. A reset keeps the target and previous versions, and the list of failed releases.
    /// </summary>
    private static UpdatesStatus Known(UpdatesStatus? status, UpdatesSpec updates, DateTimeOffset now) =>
        status is not null && UrlPasswordRedactor.Hide(status.Source) == UrlPasswordRedactor.Hide(updates.Source)
            ? status with
            {
                Source = UrlPasswordRedactor.Hide(updates.Source),
            }
            : new UpdatesStatus
            {
                Source = UrlPasswordRedactor.Hide(updates.Source),
                LastLookAt = Rfc3339.WholeSecond(now),
                Target = status?.Target,
                Previous = status?.Previous,
                Failed = status?.Failed ?? [],
            };

    private UpdateDecisionInput Situation(ControlPlane controlPlane, UpdatesStatus known, IndexFetchResult check)
    {
        var (all, now) = (_caches.Nodes.List(), Time.GetUtcNow());
        var nodes = RolloutNodeList.Read(all, controlPlane, now);
        var workers = WorkerSettingsRollout.Of(controlPlane, _caches.Pools.List(), all, _caches.KubeNodes.List(), now);
        var situation = new UpdateDecisionInput
        {
            ControlPlane = controlPlane,
            Status = known,
            Index = check.Index,
            IndexProblem = check.Problem,
            Release = check.Index is { } index ? ReleaseSelector.Of(index, controlPlane, known.Failed, now) : null,
            Outcome = ControlPlaneUpdateProgress.Of(controlPlane.Spec, _caches.Revisions, nodes, _progress.Step),
            Kubelets = KubeletUpdateState.Of(controlPlane.Spec, _caches.Pools.List(), all, _caches.KubeNodes.List(), now),
            WorkersBehind = workers.Behind.Count == 0 ? null : workers.Step.Reason,
            Nodes = nodes.Count,
            Now = now,
        };
        return situation with { Rehearsal = AutoUpdatePlanner.Rehearsal(situation, all) };
    }

    /// <summary>
    /// Computes the next status.updates. Cached pre-upgrade checks may explain why a release is blocked, but the checks always run again
    /// before an update starts.
    /// </summary>
    private async Task<UpdatesStatus> DecideAsync(UpdateDecisionInput situation, DateTimeOffset check, CancellationToken cancellationToken)
    {
        if (situation.Release is not { } release || !AutoUpdatePlanner.MayChoose(situation))
            return AutoUpdatePlanner.Next(situation);

        var of = (release.Name, check, situation.Kubelets.Changed);
        if (_plan is { } earlier && earlier.Of == of && Time.GetElapsedTime(earlier.At) < PlanLifetime)
        {
            var waiting = AutoUpdatePlanner.Next(situation with { Objections = earlier.Objections });
            if (waiting.Target is not { CompletedAt: null })
                return waiting;
        }

        var plan = await _sources.Plan(UpdateTargetBuilder.Of(release, situation.ControlPlane, situation.Now), cancellationToken);
        _plan = (of, Time.GetTimestamp(), UpdateBlockerFinder.Of(plan));
        return AutoUpdatePlanner.Next(situation with { Objections = _plan.Value.Objections });
    }

    private async Task VerifyAsync(UpdateTarget target, VerificationStep step, CancellationToken cancellationToken)
    {
        if (_verifier.ResultOf(step) is { } last)
            await Task.Delay(last.Elapsed > LongVerification ? PollInterval : VerifyRetryDelay, Time, cancellationToken);
        var result = await _verifier.RunAsync(step, node => IsExcused(node, target), cancellationToken);
        var found = result.Problems.Count == 0 ? "every check passed" : string.Join("; ", result.Problems.Select(VerificationResult.Text));
        LogVerified(Logger, target.Name, step.Changed, found);
    }

    private bool IsExcused(string name, UpdateTarget target) =>
        UpdateVerifier.IsExcused(_caches.KubeNodes.Get(null, name), _caches.Nodes.Get(null, name), target.SetAt, Time.GetUtcNow());

    [LoggerMessage(4201, LogLevel.Information, "Update to {Release}, verified with {Changed} changed: {Result}")]
    private static partial void LogVerified(ILogger logger, string release, int changed, string result);
}

/// <summary>The caches that <see cref="UpdateController"/> reads.</summary>
public sealed record UpdateCaches(
    Informer<ControlPlane> ControlPlanes,
    Informer<ControlPlaneNode> Nodes,
    Informer<KubeNode> KubeNodes,
    Informer<NodePool> Pools,
    Informer<Secret> RevisionSecrets,
    RevisionStore Revisions
);

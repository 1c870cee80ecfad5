using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Caches;
using Cpctl.StaticPods.ExtraFiles;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.RevisionStorage;
using Cpctl.StaticPods.Validation;
using Microsoft.Extensions.Logging;

namespace Cpctl.StaticPods.Revisions;

/// <summary>
/// Creates a revision when the rendered spec differs from the latest revision. Runs in the leading operator. Its inputs are limited, so
/// that cluster activity can't start a cascade of revisions: the spec, the Secrets and ConfigMaps that it names, node pool settings, fixed
/// cluster facts, rotated keys, and whether a requested API endpoint works.
/// </summary>
public sealed partial class RevisionController : ControlPlaneControllerBase
{
    private readonly IKubernetesClient _client;
    private readonly SpecInputCaches _caches;
    private readonly SpecRevisionComparison _ofSpec;
    private readonly RevisionSecretRepair _authenticity;
    private readonly Func<SignerSet?> _signers;
    private readonly RevisionDebounce _burst;

    /// <summary>Whether the last reconciliation rejected the spec.</summary>
    private bool _isRefused;

    /// <summary>Whether a change of spec.controlPlaneEndpoint is pending. Any node's status update may then unblock it.</summary>
    private volatile bool _isMoving;

    /// <summary>
    /// Creates the controller, but does not start the informer caches. <paramref name="disk"/> and <paramref name="signers"/> are the
    /// revisions and CA keys on the node where this operator runs.
    /// </summary>
    public RevisionController(
        IKubernetesClient client,
        EventRecorder recorder,
        SpecInputCaches caches,
        SpecRevisionComparison ofSpec,
        RevisionsOnDisk disk,
        Func<SignerSet?> signers,
        TimeProvider time,
        ILogger<RevisionController> logger
    )
        : base(Declaration.Name, caches.ControlPlanes, RevisionDebounce.Quiet, time, logger)
    {
        _client = client;
        _caches = caches;
        _ofSpec = ofSpec;
        _authenticity = new RevisionSecretRepair(client, recorder, caches.Revisions, disk, signers, logger);
        _signers = signers;
        _burst = new RevisionDebounce(time);
        Follow(caches.ControlPlanes, AffectsRevision);
        Follow(caches.Nodes, change => IsOtherAgent(change) | IsOtherPool(change) | MayUnblockSpec(change) | _isMoving);

        // Reconcile at once when a revision's Secret is deleted or fails verification, instead of at the next spec change.
        Follow(caches.RevisionSecrets, change => change.Type == WatchEventType.Deleted || caches.Revisions.Refused().Count > 0);
        Follow(caches.KubeNodes, IsOtherKubelet);
        Follow(caches.OtherSecrets, change => IsEdit(change, caches.Sources));
        Follow(caches.ConfigMaps, change => IsEdit(change, caches.Sources));
    }

    public static ControllerAccessDeclaration Declaration { get; } =
        new(
            "revisions",
            Reads: ["ControlPlane", "ControlPlaneNode", "Node", "ConfigMap"],
            Writes: [new(["Secret"], "cpctl-system/revision-<N>", [], "every manifest and configuration file of revision N, written once")]
        );

    protected override async Task<ReconcileResult> ReconcileAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        if (await _authenticity.RepairAsync(controlPlane, cancellationToken) || await RestoreDeletedAsync(controlPlane, cancellationToken))
        {
            // Reconcile again when the cache has caught up.
            Enqueue();
            return ReconcileResult.Done;
        }

        if (_burst.Take() is var wait && wait > TimeSpan.Zero)
            return ReconcileResult.After(wait);

        var files = await FileSourceReader.ReadAsync(_client, controlPlane.Spec, cancellationToken);
        IReadOnlyList<ConfigProblem> problems = [.. SpecRules.CheckInCluster(controlPlane.Spec, _caches), .. files.Problems];
        _isRefused = problems.Count > 0;
        if (_isRefused)
        {
            LogInvalid(Logger, controlPlane.Metadata.Generation ?? 0, string.Join("; ", problems));
            return ReconcileResult.Done;
        }

        var latest = _caches.Revisions.Latest();
        _isMoving = _ofSpec.MoveOf(controlPlane, latest) is not null;
        var content = _ofSpec.Render(controlPlane, latest, files.Files);
        var isNewest = latest is not null && latest.Number >= RevisionNumbers.HighestReferenced(controlPlane, _caches.Nodes.List());
        var isCurrent = isNewest && latest!.Content.Hash == content.Hash;
        if (isNewest && !isCurrent && AgentUpgradeBarrier.Holds(controlPlane, latest!, content, _caches.Nodes.List(), Time.GetUtcNow()))
            return ReconcileResult.After(TimeSpan.FromSeconds(5));

        if (latest is not null && TrialRule.Holds(controlPlane, NodeSettings.Of(latest)))
            return ReconcileResult.After(TimeSpan.FromSeconds(1));

        var made = isCurrent ? null : await CreateAsync(controlPlane, latest, content, cancellationToken);

        // Include the new revision explicitly: the cache may not have it yet, and the next reconciliation may be a long way off.
        await PruneAsync(
            made is { } number ? [.. _caches.Revisions.Numbers().Union([number])] : _caches.Revisions.Numbers(),
            cancellationToken
        );
        return ReconcileResult.Done;
    }

    private bool AffectsRevision(InformerChange<ControlPlane> change)
    {
        if (change.Previous is null)
            return true;

        if (change.Previous.Status?.Keys?.Generation != change.Object.Status?.Keys?.Generation)
            return true;

        if (change.Previous.Status?.Updates?.Target?.SetAt != change.Object.Status?.Updates?.Target?.SetAt)
            return true;

        if (change.Previous.Status?.Upgrade?.Trial?.Phase != change.Object.Status?.Upgrade?.Trial?.Phase)
            return true;

        // Ignore the remaining status-only updates, which are frequent and do not affect revisions.
        if (change.Previous.Metadata.Generation is { } generation && generation == change.Object.Metadata.Generation)
            return false;

        _burst.Edited();
        return true;
    }

    /// <summary>
    /// Whether a Secret or ConfigMap that supplies component files has changed. The change is debounced like a spec edit, so that a burst
    /// of changes becomes one revision.
    /// </summary>
    private bool IsEdit<T>(InformerChange<T> change, FileSourceCaches sources)
        where T : class, IKubeObject
    {
        if (!sources.IsUsed(change.Object))
            return false;
        if (change.Previous is not null)
            _burst.Edited();
        return true;
    }

    /// <summary>
    /// Whether a control-plane node's kubelet settings from its pool have changed. A pool's nodes get new settings one by one, so the
    /// change is debounced like a spec edit to produce a single revision.
    /// </summary>
    private bool IsOtherPool(InformerChange<ControlPlaneNode> change)
    {
        var isIt =
            change.Object.Spec.Role == NodeRoles.ControlPlane
            && change.Previous is { } before
            && before.Spec.PoolKubelet != change.Object.Spec.PoolKubelet;
        if (isIt)
            _burst.Edited();
        return isIt;
    }

    /// <summary>Whether the agents' capabilities may have changed, which affects what a revision may contain.</summary>
    private static bool IsOtherAgent(InformerChange<ControlPlaneNode> change) =>
        change.Type == WatchEventType.Deleted || change.Previous is not { } before || AgentCapabilities.IsChanged(before, change.Object);

    /// <summary>
    /// Whether a node's last good revision changed while the spec is rejected. The spec may become valid once every node runs the latest
    /// revision.
    /// </summary>
    private bool MayUnblockSpec(InformerChange<ControlPlaneNode> change) =>
        _isRefused && change.Previous?.Status?.LastGoodRevision != change.Object.Status?.LastGoodRevision;

    /// <summary>Whether a kubelet's version changed, which may unblock a requested Kubernetes version.</summary>
    private static bool IsOtherKubelet(InformerChange<KubeNode> change) =>
        change.Type == WatchEventType.Deleted
        || change.Previous?.Status?.NodeInfo?.KubeletVersion != change.Object.Status?.NodeInfo?.KubeletVersion;

    /// <summary>Recreates deleted revision Secrets unchanged from this node's disk. Rollbacks and joining nodes depend on them.</summary>
    /// <returns>True if the informer's cache of revision Secrets is now out of date.</returns>
    private async Task<bool> RestoreDeletedAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        var isBehind = false;
        foreach (var number in RevisionNumbers.Missing(_caches.Revisions.Numbers(), controlPlane, _caches.Nodes.List()))
        {
            if (_authenticity.OnDisk(number) is { } revision)
            {
                isBehind = true;
                if (await TryCreateAsync(revision, cancellationToken))
                    LogBroughtBack(Logger, number);
                else
                    await _authenticity.RepairUncachedAsync(controlPlane, number, cancellationToken);
            }
            else if (number == RevisionNumbers.HighestReferenced(controlPlane, _caches.Nodes.List()))
            {
                // The newest revision is neither cached nor on disk. Ask the API server, in case only the cache misses its Secret.
                isBehind |= await _authenticity.RepairUncachedAsync(controlPlane, number, cancellationToken);
            }
        }

        return isBehind;
    }

    /// <returns>False if the Secret already exists.</returns>
    private async Task<bool> TryCreateAsync(Revision revision, CancellationToken cancellationToken)
    {
        try
        {
            var made = await _client.TryCreateAsync(ResourceTypes.Secrets, RevisionSecret.Of(revision, _signers()), cancellationToken);
            _ofSpec.Refusal = null;
            return made;
        }
        catch (KubernetesApiException e)
        {
            _ofSpec.Refusal = ApiRejectionClassifier.Explain(e);
            throw;
        }
    }

    /// <returns>The new revision's number; null if a Secret with that number already exists.</returns>
    private async Task<long?> CreateAsync(
        ControlPlane controlPlane,
        Revision? latest,
        RevisionContent content,
        CancellationToken cancellationToken
    )
    {
        var nodes = _caches.Nodes.List();
        var revision = Revision.After(
            latest,
            content,
            RevisionNumbers.Highest(_caches.Revisions.Numbers(), controlPlane, nodes),
            RolloutNodeList.Read(nodes, controlPlane, Time.GetUtcNow()).Any(node => node.IsBusy) ? [] : _caches.Revisions.Running(nodes)
        );
        if (!await TryCreateAsync(revision, cancellationToken))
        {
            // A Secret with this name already exists. Either the informer's cache is stale and the Secret may be this revision, or the
            // Secret lacks the label by which the informer selects revisions.
            LogExists(Logger, revision.Number);
            await _authenticity.RepairUncachedAsync(controlPlane, revision.Number, cancellationToken);
            Enqueue();
            return null;
        }

        LogCreated(Logger, revision.Number, string.Join(", ", revision.Changed));
        return revision.Number;
    }

    private async Task PruneAsync(IReadOnlyList<long> numbers, CancellationToken cancellationToken)
    {
        foreach (var number in RevisionRetention.Superfluous(numbers, _caches.Nodes.List()))
        {
            await _client.DeleteAsync(ResourceTypes.Secrets, RevisionSecret.Namespace, RevisionSecret.NameOf(number), cancellationToken);
            LogPruned(Logger, number);
        }
    }

    [LoggerMessage(4110, LogLevel.Information, "Created revision {Number}, which changes {Components}.")]
    private static partial void LogCreated(ILogger logger, long number, string components);

    [LoggerMessage(4111, LogLevel.Warning, "Generation {Generation} of the ControlPlane gets no revision: {Problems}")]
    private static partial void LogInvalid(ILogger logger, long generation, string problems);

    [LoggerMessage(4112, LogLevel.Information, "Revision {Number} already exists.")]
    private static partial void LogExists(ILogger logger, long number);

    [LoggerMessage(4114, LogLevel.Warning, "Revision {Number} was deleted; restored it from this node's disk.")]
    private static partial void LogBroughtBack(ILogger logger, long number);

    [LoggerMessage(4113, LogLevel.Debug, "Revision {Number} is no longer needed and was deleted.")]
    private static partial void LogPruned(ILogger logger, long number);
}

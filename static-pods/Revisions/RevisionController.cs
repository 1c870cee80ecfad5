using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Cpctl.Api.Kubernetes.Runtime;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rollouts;
using Microsoft.Extensions.Logging;

namespace Cpctl.StaticPods.Revisions;

/// <summary>
/// Makes a revision when the spec renders to something else than the latest one. Its only inputs are the spec, the objects that the spec
/// takes files from, the settings of node pools, fixed facts, the keys that a rotation publishes and whether a requested endpoint works, so
/// that nothing that happens in the cluster can start a cascade of revisions. Runs in the operator that leads.
/// </summary>
public sealed partial class RevisionController : ControlPlaneController
{
    private readonly IKubernetesClient _client;
    private readonly ClusterCaches _caches;
    private readonly RevisionOfSpec _ofSpec;
    private readonly RevisionAuthenticity _authenticity;
    private readonly Func<SignerSet?> _signers;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly RevisionDebounce _burst;

    /// <summary>No revision was made of the spec when it was looked at last.</summary>
    private bool _isRefused;

    /// <summary>The spec requests another endpoint: any report of a node may allow it.</summary>
    private volatile bool _isMoving;

    /// <summary>
    /// The caches are run by whoever composes the operator; <paramref name="disk"/> and <paramref name="signers"/> are those of the
    /// operator's own node.
    /// </summary>
    internal RevisionController(
        IKubernetesClient client,
        EventRecorder recorder,
        ClusterCaches caches,
        RevisionOfSpec ofSpec,
        RevisionFiles disk,
        Func<SignerSet?> signers,
        TimeProvider time,
        ILogger<RevisionController> logger
    )
        : base("revisions", caches.ControlPlanes, RevisionDebounce.Quiet, time, logger)
    {
        _client = client;
        _caches = caches;
        _ofSpec = ofSpec;
        _authenticity = new RevisionAuthenticity(client, recorder, caches.Revisions, disk, signers, logger);
        _signers = signers;
        _time = time;
        _logger = logger;
        _burst = new RevisionDebounce(time);
        Follow(caches.ControlPlanes, IsNews);
        Follow(caches.Nodes, change => IsOtherAgent(change) | IsOtherPool(change) | IsWaitedFor(change) | _isMoving);

        // One that somebody else writes is looked at now, and not with the next edit.
        Follow(caches.RevisionSecrets, change => change.Type == WatchEventType.Deleted || caches.Revisions.Refused().Count > 0);
        Follow(caches.KubeNodes, IsOtherKubelet);
        Follow(caches.OtherSecrets, change => IsEdit(change, caches.Sources));
        Follow(caches.ConfigMaps, change => IsEdit(change, caches.Sources));
    }

    protected override async Task<ReconcileResult> ReconcileAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        if (await _authenticity.PutRightAsync(controlPlane, cancellationToken) || await BringBackAsync(controlPlane, cancellationToken))
        {
            // The cache will know what exists again.
            LookAgain();
            return ReconcileResult.Done;
        }

        if (_burst.Take() is var wait && wait > TimeSpan.Zero)
            return ReconcileResult.After(wait);

        var files = await FileSources.ReadAsync(_client, controlPlane.Spec, cancellationToken);
        IReadOnlyList<ConfigProblem> problems = [.. SpecRules.CheckInCluster(controlPlane.Spec, _caches), .. files.Problems];
        _isRefused = problems.Count > 0;
        if (_isRefused)
        {
            LogInvalid(_logger, controlPlane.Metadata.Generation ?? 0, string.Join("; ", problems));
            return ReconcileResult.Done;
        }

        var latest = _caches.Revisions.Latest();
        _isMoving = _ofSpec.MoveOf(controlPlane, latest) is not null;
        var content = _ofSpec.Render(controlPlane, latest, files.Files);
        var isNewest = latest is not null && latest.Number >= RevisionNumbers.Told(controlPlane, _caches.Nodes.List());
        var made =
            isNewest && latest!.Content.Hash == content.Hash ? null : await CreateAsync(controlPlane, latest, content, cancellationToken);

        // The cache may not know yet what was just made, and nobody may look again for a long time.
        await PruneAsync(
            made is { } number ? [.. _caches.Revisions.Numbers().Union([number])] : _caches.Revisions.Numbers(),
            cancellationToken
        );
        return ReconcileResult.Done;
    }

    private bool IsNews(InformerChange<ControlPlane> change)
    {
        if (change.Previous is null)
            return true;

        if (change.Previous.Status?.Keys?.Generation != change.Object.Status?.Keys?.Generation)
            return true;

        if (change.Previous.Status?.Updates?.Target?.SetAt != change.Object.Status?.Updates?.Target?.SetAt)
            return true;

        // Other changes of status are frequent and concern nobody here.
        if (change.Previous.Metadata.Generation is { } generation && generation == change.Object.Metadata.Generation)
            return false;

        _burst.Edited();
        return true;
    }

    /// <summary>
    /// Whoever changes an object that components get files from changes their settings; several in a row are one revision, as with the
    /// spec.
    /// </summary>
    private bool IsEdit<T>(InformerChange<T> change, SourceCaches sources)
        where T : class, IKubeObject
    {
        if (!sources.IsUsed(change.Object))
            return false;
        if (change.Previous is not null)
            _burst.Edited();
        return true;
    }

    /// <summary>The nodes of a pool are given its settings one after the other, and these become one revision.</summary>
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

    /// <summary>What a revision may hold depends on what agents can carry out.</summary>
    private static bool IsOtherAgent(InformerChange<ControlPlaneNode> change) =>
        change.Type == WatchEventType.Deleted || change.Previous is not { } before || AgentCapabilities.IsChanged(before, change.Object);

    /// <summary>A spec is refused that may be allowed once every node runs the last one.</summary>
    private bool IsWaitedFor(InformerChange<ControlPlaneNode> change) =>
        _isRefused && change.Previous?.Status?.LastGoodRevision != change.Object.Status?.LastGoodRevision;

    /// <summary>A version may have waited for it.</summary>
    private static bool IsOtherKubelet(InformerChange<KubeNode> change) =>
        change.Type == WatchEventType.Deleted
        || change.Previous?.Status?.NodeInfo?.KubeletVersion != change.Object.Status?.NodeInfo?.KubeletVersion;

    /// <summary>
    /// Makes Secrets that were deleted again from this node's disk, as they were. Without them nobody could go back, nor a new node join.
    /// </summary>
    /// <returns>True when the cache does not know yet what there is.</returns>
    private async Task<bool> BringBackAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        var isBehind = false;
        foreach (var number in RevisionNumbers.Missing(_caches.Revisions.Numbers(), controlPlane, _caches.Nodes.List()))
        {
            if (_authenticity.OnDisk(number) is { } revision)
            {
                isBehind = true;
                if (await TryCreateAsync(revision, cancellationToken))
                    LogBroughtBack(_logger, number);
                else
                    await _authenticity.PutRightUnseenAsync(controlPlane, number, cancellationToken);
            }
            else if (number == RevisionNumbers.Told(controlPlane, _caches.Nodes.List()))
            {
                // What is decided without it is decided only when it is truly gone.
                isBehind |= await _authenticity.PutRightUnseenAsync(controlPlane, number, cancellationToken);
            }
        }

        return isBehind;
    }

    /// <returns>False when it exists already.</returns>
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
            _ofSpec.Refusal = RefusalClassifier.Explain(e);
            throw;
        }
    }

    /// <returns>The new revision's number; null when somebody else has made it.</returns>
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
            NodeReader.Read(nodes, controlPlane, _time.GetUtcNow()).Any(node => node.IsBusy) ? [] : _caches.Revisions.Running(nodes)
        );
        if (!await TryCreateAsync(revision, cancellationToken))
        {
            // The cache lags behind: it will know the one that exists soon, and this one may turn out to be it. Or it never will.
            LogExists(_logger, revision.Number);
            await _authenticity.PutRightUnseenAsync(controlPlane, revision.Number, cancellationToken);
            LookAgain();
            return null;
        }

        LogCreated(_logger, revision.Number, string.Join(", ", revision.Changed));
        return revision.Number;
    }

    private async Task PruneAsync(IReadOnlyList<long> numbers, CancellationToken cancellationToken)
    {
        foreach (var number in RevisionRetention.Superfluous(numbers, _caches.Nodes.List()))
        {
            await _client.DeleteAsync(ResourceTypes.Secrets, RevisionSecret.Namespace, RevisionSecret.NameOf(number), cancellationToken);
            LogPruned(_logger, number);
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

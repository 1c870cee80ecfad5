using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Rotation.Hooks;
using Cpctl.Pki.Rotation.Schedule;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Logging;

namespace Cpctl.Pki.Rotation;

/// <summary>
/// The leading operator's controller that runs rotations of CAs and keys, one at a time. Progress is stored with the keys, in a Secret that
/// changes in one write for all nodes; the status only reports it. The next leading operator can therefore resume from any point.
/// </summary>
public sealed class RotationController : ControlPlaneControllerBase
{
    private static readonly TimeSpan Debounce = TimeSpan.FromMilliseconds(250);

    private readonly IKubernetesClient _client;
    private readonly Informer<ControlPlaneNode> _nodes;
    private readonly Func<long, ClusterKeysStatus?> _keysOf;
    private readonly OperatorNodeIdentity _node;
    private readonly OperatorSignersSecret _published;
    private readonly EvictedNodes _evicted;
    private readonly RotationReporter _report;
    private readonly KeyRotator _rotator;

    /// <param name="client">A client with the operator's permissions.</param>
    /// <param name="recorder">Records an Event for each step.</param>
    /// <param name="controlPlanes">The informer for the ControlPlane. The caller runs all informers.</param>
    /// <param name="nodes">Every ControlPlaneNode.</param>
    /// <param name="kubeNodes">Every Node.</param>
    /// <param name="storage">Access to the encrypted objects in etcd.</param>
    /// <param name="keysOf">Looks up the keys in a revision by its number; null if the revision predates all rotations.</param>
    /// <param name="node">The operator's own node.</param>
    /// <param name="logger">Logs each transition.</param>
    public RotationController(
        IKubernetesClient client,
        EventRecorder recorder,
        Informer<ControlPlane> controlPlanes,
        Informer<ControlPlaneNode> nodes,
        Informer<KubeNode> kubeNodes,
        ReencryptionClients storage,
        Func<long, ClusterKeysStatus?> keysOf,
        OperatorNodeIdentity node,
        TimeProvider time,
        ILogger<RotationController> logger
    )
        : base(Declaration.Name, controlPlanes, Debounce, time, logger)
    {
        (_client, _nodes, _keysOf, _node) = (client, nodes, keysOf, node);
        _published = new OperatorSignersSecret(client, recorder, nodes, node, logger);
        _evicted = new EvictedNodes(client);
        _report = new RotationReporter(client, recorder, time);
        var workers = new WorkerTrustStateReader(client, kubeNodes.List, nodes.List);
        _rotator = new KeyRotator(
            new Dictionary<string, IRotationHooks>(StringComparer.Ordinal)
            {
                [RotationName.Cluster] = new ClusterCaRotationHooks(client, workers, time),
                [RotationName.Etcd] = new EtcdCaRotationHooks(),
                [RotationName.FrontProxy] = new ExtensionApiCaHooks(client, CaKind.FrontProxy, ExtensionApiCaHooks.FrontProxies),
                [RotationName.ServiceAccount] = new TokenRotationHooks(client, time, logger),
                [RotationName.Encryption] = new ReencryptionHooks(storage, time, logger),
            },
            new RotationObserver(client, keysOf),
            new NextClusterKeySetBuilder(client, nodes, node, time),
            _published,
            _report,
            time,
            logger
        );
        Follow(controlPlanes);
        Follow(nodes);
    }

    public static ControllerAccessDeclaration Declaration { get; } =
        new(
            "rotation",
            Reads: ["ControlPlaneNode", "Node"],
            Writes:
            [
                new(
                    ["ControlPlane"],
                    "cluster",
                    ["status.keys", "status.rotation", "status.rotated"],
                    "the published keys, and the progress of a rotation"
                ),
                new(["ConfigMap"], "kube-system/extension-apiserver-authentication", ["data"], "retired authorities are removed"),
                new(["Secret"], ControllerWriteScope.AnyName, ["data.token"], "the token, signed with the new key")
                {
                    Subset = "of a service account",
                },
                MultiWriterDeclarations.Signers,
                MultiWriterDeclarations.ClusterInfo,
                MultiWriterDeclarations.EvictedNodes,
                MultiWriterDeclarations.ProvidedAuthority,
            ]
        );

    /// <summary>The time limit of one reconcile. It is long because a reconcile may re-encrypt every stored object.</summary>
    protected override TimeSpan Limit => TimeSpan.FromHours(1);

    protected override async Task<ReconcileResult> ReconcileAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        await _published.JudgeAsync(controlPlane, cancellationToken);
        var evicted = await PostEvictionRotations.DueAsync(_evicted, _nodes, controlPlane, cancellationToken);
        var queue = Queue(controlPlane, evicted, _node.Signers());
        if (!queue.HasWork(controlPlane))
            return new ReconcileResult(queue.UntilNext(controlPlane));

        // Read the ControlPlane uncached: the cache may miss a rotation step by this operator or the previous leading operator.
        var current = await _client.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
        var secret = await _published.GetAsync(cancellationToken);
        if (
            current is null
            || !queue.HasWork(current)
            || secret is null
            || await _published.OpenAsync(secret, controlPlane, cancellationToken) is not { } signers
        )
        {
            return ReconcileResult.After(KeyRotator.PollInterval);
        }

        // Recompute which rotations are due from the keys in the cluster's Secret, because the keys on this node's disk may be older.
        queue = Queue(current, evicted, signers);
        if (!queue.HasWork(current))
            return ReconcileResult.After(KeyRotator.PollInterval);

        if (RotationStatusRecovery.Of(current, signers, _nodes.List(), Time.GetUtcNow()) is { } answered)
        {
            await _report.RecallAsync(answered, signers, RotationStatusRecovery.PublishedKeys(_nodes.List(), _keysOf), cancellationToken);
            return ReconcileResult.After(KeyRotator.PollInterval);
        }

        return await _rotator.ContinueAsync(current, queue.Next(current, signers), signers, secret, cancellationToken);
    }

    private NextRotationSelector Queue(ControlPlane controlPlane, IReadOnlyList<string> evicted, SignerSet signers) =>
        new(
            _nodes.List(),
            EncryptionConfigChangeDetector.IsDue(controlPlane, signers.Encryption, _nodes.List())
                ? [.. evicted, RotationName.Encryption]
                : evicted,
            Time.GetUtcNow(),
            KmsReadiness.Problem(signers.Encryption.KmsEndpoints, _nodes.List()) is null ? null : RotationName.Encryption
        );
}

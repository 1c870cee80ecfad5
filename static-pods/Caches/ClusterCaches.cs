using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.RevisionStorage;
using Microsoft.Extensions.Logging;

namespace Cpctl.StaticPods.Caches;

/// <summary>
/// The informers that controllers share. They also run on standby operators, so a new leader starts with warm caches. A controller is given
/// only those that it reads.
/// </summary>
public sealed class ClusterCaches
{
    /// <param name="clocks">Tracks the offset of each node's clock.</param>
    /// <param name="signers">Returns the CA keys on this node's disk, which authenticate revisions; null if there are none.</param>
    public ClusterCaches(IKubernetesClient client, NodeClocks clocks, Func<SignerSet?> signers, TimeProvider time, ILoggerFactory loggers)
    {
        Informer<T> Of<T>(ResourceType<T> type, InformerOptions options, Func<T, T>? transform = null, Func<T, T, bool>? isRoutine = null)
            where T : class, IKubeObject =>
            new(client, type, options, time, loggers.CreateLogger<Informer<T>>()) { Transform = transform, IsRoutine = isRoutine };

        Clocks = clocks;
        ControlPlanes = new(client, ResourceTypes.ControlPlanes, new(), time, loggers.CreateLogger<Informer<ControlPlane>>())
        {
            Transform = EffectiveSpec.Of,
            IsIncomplete = AwaitsStatusCopy,
        };

        // Cap the back-off of the ControlPlaneNode watch, because after an outage all heartbeats look overdue until the watch resumes.
        Nodes = Of(
            ResourceTypes.ControlPlaneNodes,
            new InformerOptions { MaxBackoff = TimeSpan.FromSeconds(5) },
            Clocks.Receive,
            (before, after) => HeartbeatFilter.OfAgent(before, after, time.GetUtcNow())
        );
        Nodes.Subscribe(Clocks.ForgetDeleted);
        RevisionSecrets = Of(ResourceTypes.Secrets, RevisionStore.Watch);
        Revisions = new RevisionStore(RevisionSecrets, signers);
        KubeNodes = Of(ResourceTypes.Nodes, new InformerOptions(), isRoutine: HeartbeatFilter.OfKubelet);
        Pools = Of(ResourceTypes.NodePools, new InformerOptions());
        Backups = Of(ResourceTypes.EtcdBackups, new InformerOptions());

        // Cache only metadata: these ConfigMaps may hold large manifests, which are fetched when they are applied.
        ConfigMaps = Of(ResourceTypes.ConfigMaps, new InformerOptions { Namespace = WellKnownNames.SystemNamespace }, map =>
            map with
            {
                Data = null,
                BinaryData = null,
            }
        );
        OtherSecrets = Of(
            ResourceTypes.Secrets,
            new InformerOptions { Namespace = WellKnownNames.SystemNamespace, LabelSelector = "!" + RevisionSecret.LabelSelector },
            secret => secret with { Data = null }
        );
        ForSpec = new SpecInputCaches(ControlPlanes, Nodes, KubeNodes, RevisionSecrets, Revisions, OtherSecrets, ConfigMaps);
    }

    /// <summary>The cache of the ControlPlane. The cached object carries the <see cref="EffectiveSpec"/>.</summary>
    public Informer<ControlPlane> ControlPlanes { get; }

    /// <summary>
    /// The cache of ControlPlaneNodes. Heartbeats are converted to this process's clock. A worker's heartbeat triggers no controller.
    /// </summary>
    public Informer<ControlPlaneNode> Nodes { get; }

    public NodeClocks Clocks { get; }

    public Informer<Secret> RevisionSecrets { get; }

    /// <summary>
    /// The control-plane revisions, parsed from <see cref="RevisionSecrets"/>. Controllers share the store, so that each signature is
    /// verified once.
    /// </summary>
    public RevisionStore Revisions { get; }

    public Informer<KubeNode> KubeNodes { get; }

    public Informer<NodePool> Pools { get; }

    public Informer<EtcdBackup> Backups { get; }

    /// <summary>The ConfigMaps of the system namespace, without their data; used to observe changes.</summary>
    public Informer<ConfigMap> ConfigMaps { get; }

    /// <summary>The Secrets of the system namespace other than revisions, without their data; used to observe changes.</summary>
    public Informer<Secret> OtherSecrets { get; }

    public SpecInputCaches ForSpec { get; }

    /// <summary>The informers to run, whether or not this operator leads.</summary>
    public IReadOnlyList<IController> All => [ControlPlanes, Nodes, RevisionSecrets, KubeNodes, Pools, Backups, ConfigMaps, OtherSecrets];

    /// <summary>
    /// The etcd version of the revision that status.latestRevision names; null while that revision's Secret is missing. Never falls back to
    /// an older revision.
    /// </summary>
    public ReleaseVersion? WantedEtcd() =>
        ControlPlanes.Get(null, ControlPlane.OnlyName)?.Status?.LatestRevision is { } latest ? Revisions.EtcdOf(latest) : null;

    /// <summary>Whether the ControlPlane may have been recreated, and has yet to get its former status.</summary>
    private bool AwaitsStatusCopy(ControlPlane cluster) =>
        cluster.Status?.ProvenGeneration is null
        && (!ConfigMaps.HasSynced || ConfigMaps.Get(WellKnownNames.SystemNamespace, WellKnownNames.StatusCopy) is not null);
}

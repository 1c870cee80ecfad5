using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Cpctl.Api.Kubernetes.Runtime;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Nodes;
using Cpctl.StaticPods.Revisions;
using Microsoft.Extensions.Logging;

namespace Cpctl.StaticPods;

/// <summary>
/// What several controllers look at, watched once and also while another operator leads: a new leader knows everything at once.
/// </summary>
public sealed class ClusterCaches
{
    /// <param name="client">The API.</param>
    /// <param name="clocks">Of the nodes.</param>
    /// <param name="signers">On this node's disk, by which revisions are judged; gives null where there are none.</param>
    /// <param name="time">Clock.</param>
    /// <param name="loggers">One logger for each kind of object.</param>
    public ClusterCaches(IKubernetesClient client, NodeClocks clocks, Func<SignerSet?> signers, TimeProvider time, ILoggerFactory loggers)
    {
        Informer<T> Of<T>(ResourceType<T> type, InformerOptions options, Func<T, T>? transform = null, Func<T, T, bool>? isRoutine = null)
            where T : class, IKubeObject =>
            new(client, type, options, time, loggers.CreateLogger<Informer<T>>()) { Transform = transform, IsRoutine = isRoutine };

        Clocks = clocks;
        ControlPlanes = Of(ResourceTypes.ControlPlanes, new InformerOptions(), EffectiveSpec.Of);
        Nodes = Of(ResourceTypes.ControlPlaneNodes, new InformerOptions(), Clocks.Receive, (before, after) =>
            RoutineReports.OfAgent(before, after, time.GetUtcNow())
        );
        Nodes.Subscribe(Clocks.ForgetDeleted);
        RevisionSecrets = Of(ResourceTypes.Secrets, RevisionStore.Watch);
        Revisions = new RevisionStore(RevisionSecrets, signers);
        KubeNodes = Of(ResourceTypes.Nodes, new InformerOptions(), isRoutine: RoutineReports.OfKubelet);
        Pools = Of(ResourceTypes.NodePools, new InformerOptions());
        Backups = Of(ResourceTypes.EtcdBackups, new InformerOptions());

        // Manifests are large, and read when they are applied.
        ConfigMaps = Of(ResourceTypes.ConfigMaps, new InformerOptions { Namespace = ClusterNames.SystemNamespace }, map =>
            map with
            {
                Data = null,
                BinaryData = null,
            }
        );
        OtherSecrets = Of(
            ResourceTypes.Secrets,
            new InformerOptions { Namespace = ClusterNames.SystemNamespace, LabelSelector = "!" + RevisionSecret.LabelSelector },
            secret => secret with { Data = null }
        );
        Sources = new SourceCaches(ControlPlanes, OtherSecrets, ConfigMaps);
    }

    /// <summary>With the <see cref="EffectiveSpec"/>.</summary>
    public Informer<ControlPlane> ControlPlanes { get; }

    /// <summary>Their heartbeats are told by this process's clock. Those of workers wake no controller.</summary>
    public Informer<ControlPlaneNode> Nodes { get; }

    public NodeClocks Clocks { get; }

    public Informer<Secret> RevisionSecrets { get; }

    /// <summary>What <see cref="RevisionSecrets"/> hold; each is judged once, so that there is one of these.</summary>
    public RevisionStore Revisions { get; }

    public Informer<KubeNode> KubeNodes { get; }

    public Informer<NodePool> Pools { get; }

    public Informer<EtcdBackup> Backups { get; }

    /// <summary>That they change, not what they hold.</summary>
    public Informer<ConfigMap> ConfigMaps { get; }

    /// <summary>Of the same namespace, without revisions; that they change, too.</summary>
    public Informer<Secret> OtherSecrets { get; }

    /// <summary>Of both, those that components get files from.</summary>
    internal SourceCaches Sources { get; }

    /// <summary>To be run all the time.</summary>
    public IReadOnlyList<IController> All => [ControlPlanes, Nodes, RevisionSecrets, KubeNodes, Pools, Backups, ConfigMaps, OtherSecrets];

    /// <summary>
    /// The etcd of the revision that the status calls the latest. Null while that one is deleted: the one before it is nobody's wish.
    /// </summary>
    public ReleaseVersion? WantedEtcd() =>
        ControlPlanes.Get(null, ControlPlane.OnlyName)?.Status?.LatestRevision is { } latest ? Revisions.EtcdOf(latest) : null;
}

using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Cpctl.Api.Kubernetes.Http;
using Cpctl.Api.Kubernetes.Runtime;
using Cpctl.Api.Node;
using Cpctl.Cli.Services;
using Cpctl.Cluster.Nodes;
using Cpctl.Cluster.OwnObjects;
using Cpctl.Cluster.Status;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Rotation;
using Cpctl.Pki.Rotation.Hooks;
using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Schedule;
using Cpctl.Recovery.Status;
using Cpctl.StaticPods.Caches;
using Cpctl.StaticPods.Rendering;
using Microsoft.Extensions.Logging;

namespace Cpctl.Cli.Operator;

/// <summary>Composes the controllers that the leading operator runs. The controllers themselves live with their features.</summary>
internal sealed class LeaderControllers : IDisposable
{
    private readonly NodeIdentityController _identities;
    private readonly ClusterControllers _controlPlane;
    private readonly EtcdMemberPool _members;
    private readonly NodeRemovalController _removal;
    private readonly RotationController _rotation;
    private readonly BackupController _backup;

    public LeaderControllers(
        IKubernetesClient client,
        ClusterCaches caches,
        OperatorMetrics metrics,
        OperatorState state,
        CliServices services,
        NodeIdentity identity,
        ILoggerFactory loggers
    )
    {
        var (paths, time) = (services.Paths, services.Time);
        SignerSet Signers() => SignerSet.TryLoad(paths) ?? throw new InvalidOperationException($"{paths.SignersFile} is missing");
        Task AdministrateAsync(string user, Func<KubernetesClient, Task> work) =>
            new ClusterOfNode(paths, identity).AdministrateAsync(OperatorAccess.Of(paths, identity), user, work, time, loggers);
        _identities = new NodeIdentityController(client, Signers, identity.Endpoint, time, loggers.CreateLogger<NodeIdentityController>());

        // The image stays empty here, because bootstrap writes it into the ControlPlane object.
        var facts = new ClusterFacts(identity.ClusterId, identity.Endpoint, CpctlImage: "");
        var recorder = new EventRecorder(client, ComponentNames.Operator, identity.Name, time, loggers.CreateLogger<EventRecorder>());
        _controlPlane = new ClusterControllers(
            client,
            caches,
            new OperatorReporting(recorder, metrics.Meter, metrics.Leads, state),
            BackupController.Conditions,
            facts,
            AdministrateAsync,
            paths,
            time,
            loggers
        );
        _members = new EtcdMemberPool(EtcdCredentialFiles.Operator(paths));
        _removal = new NodeRemovalController(
            client,
            recorder,
            caches,
            new ClusterObserver(_members).ObserveAsync,
            Signers,
            time,
            loggers.CreateLogger<NodeRemovalController>()
        );
        _rotation = new RotationController(
            client,
            recorder,
            caches.ControlPlanes,
            caches.Nodes,
            new EncryptedStorage(
                new StoredValues(EtcdCredentialFiles.Operator(paths), () =>
                    KnownEndpoints.Of(caches.Nodes.List(), caches.ControlPlanes.Get(null, ControlPlane.OnlyName))
                ),
                work => AdministrateAsync("encryption", work)
            ),
            number => caches.Revisions.Find(number) is { } revision ? RevisionKeys.Of(revision) : null,
            new OperatorNode(identity.Name, () => SealingKey.LoadOrCreate(paths), Signers, identity.Endpoint),
            time,
            loggers.CreateLogger<RotationController>()
        );
        BackupMetrics.Observe(metrics.Meter, caches.ControlPlanes, metrics.Leads);
        _backup = new BackupController(
            client,
            recorder,
            caches.ControlPlanes,
            caches.Nodes,
            caches.Backups,
            time,
            loggers.CreateLogger<BackupController>()
        );
        All =
        [
            _identities,
            _rotation,
            _removal,
            _backup,
            new MembershipController(
                client,
                recorder,
                caches.ControlPlanes,
                caches.Nodes,
                caches.WantedEtcd,
                EtcdCredentialFiles.Operator(paths),
                time,
                loggers.CreateLogger<MembershipController>()
            ),
            new StorageMigrationController(
                client,
                work => AdministrateAsync("storage-migration", work),
                time,
                loggers.CreateLogger<StorageMigrationController>()
            ),
            .. _controlPlane.All,
        ];
    }

    public IReadOnlyList<IController> All { get; }

    public void Dispose()
    {
        _controlPlane.Dispose();
        _removal.Dispose();
        _rotation.Dispose();
        _backup.Dispose();
        _members.Dispose();
        _identities.Dispose();
    }
}

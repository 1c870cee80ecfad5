using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Membership;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;

namespace Cpctl.Etcd.Maintenance;

/// <summary>
/// Maintains the etcd members' databases. Only the operator replica on the node of etcd's leader acts. A Lease can't be used to elect a
/// replica, because a full database rejects Lease renewals, whereas etcd's leadership is unique and needs no write.
/// </summary>
public sealed class MaintenanceController(
    Informer<ControlPlane> controlPlanes,
    Informer<ControlPlaneNode> nodes,
    NodeIdentity identity,
    EtcdCredentialFiles credentials,
    MaintenanceReporter reporter,
    TimeProvider time,
    MaintenanceOptions? options = null
) : IController
{
    /// <summary>The time limit of one maintenance round, which may defragment or hash a whole database.</summary>
    private static readonly TimeSpan RoundLimit = TimeSpan.FromMinutes(6);

    private readonly MaintenanceOptions _options = options ?? MaintenanceOptions.Default;

    public static ControllerAccessDeclaration Declaration { get; } =
        new(
            "etcd-maintenance",
            Reads: ["ControlPlaneNode"],
            Writes:
            [
                new(
                    ["ControlPlane"],
                    "cluster",
                    ["status.etcd.comparison", "status.etcd.latency", "status.etcd.growth"],
                    "whether the members' data agree, etcd's latency, and the forecast for its quota"
                ),
                MultiWriterDeclarations.Gate,
            ]
        );

    public string Name => Declaration.Name;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await controlPlanes.WaitForSyncAsync(cancellationToken);
        await nodes.WaitForSyncAsync(cancellationToken);
        using var pool = new EtcdClientPool(credentials, MembershipRound.Timeouts);
        var round = new MaintenanceReconciler(pool, EtcdUrls.Client(identity.Ip), reporter, _options, time);
        await new PeriodicLoop(Name, time) { Limit = RoundLimit }.RunAsync(RoundAsync, cancellationToken);

        async Task<TimeSpan> RoundAsync(CancellationToken token)
        {
            var isBusy =
                controlPlanes.Get(null, ControlPlane.OnlyName) is { } controlPlane
                && await round.RunAsync(controlPlane, nodes.List(), token);
            return isBusy ? _options.BusyPollInterval : _options.PollInterval;
        }
    }
}

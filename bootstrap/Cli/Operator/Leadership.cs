using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Cpctl.Api.Kubernetes.Runtime;
using Cpctl.Api.Node;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Maintenance;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods;
using Cpctl.StaticPods.Nodes;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Status;
using Microsoft.Extensions.Logging;

namespace Cpctl.Cli.Operator;

/// <summary>Keeps the caches current, competes for the lease, and runs the controllers while it is held.</summary>
internal sealed class Leadership(
    IKubernetesClient client,
    LeaderElector elector,
    OperatorMetrics metrics,
    OperatorState state,
    CliServices services,
    NodeIdentity identity,
    ILoggerFactory loggers
) : IController
{
    /// <summary>
    /// A new cluster's API appears at some moment: everybody waits for the first operator, so it looks often, but not for ever.
    /// </summary>
    private static readonly TimeSpan FirstInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LaterInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan FirstPeriod = TimeSpan.FromMinutes(2);

    public string Name => "leadership";

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await WaitForControlPlaneAsync(cancellationToken);
        var own = new OwnSigners(services.Paths);
        var caches = new ClusterCaches(client, new NodeClocks(services.Time), own.Current, services.Time, loggers);

        // Made once, run whenever this operator leads: they listen to the caches all the time, and a second set would listen twice.
        using var controllers = new LeaderControllers(client, caches, metrics, state, services, identity, loggers);
        using var together = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);

        // Maintenance of etcd goes by etcd's leadership, not by the lease: a full database takes no writes, the lease's neither.
        var caching = new ControllerHost(
            [.. caches.All, Maintenance(caches)],
            services.Time,
            loggers.CreateLogger<ControllerHost>()
        ).RunAsync(together.Token);
        try
        {
            await new UsableSigners(own, state, services.Time).WhileThereAsync(
                competing => elector.RunAsync(LeadAsync, competing),
                cancellationToken
            );
        }
        finally
        {
            await together.CancelAsync();
            await caching;
        }

        Task LeadAsync(CancellationToken leading)
        {
            state.Begins();
            return new ControllerHost(controllers.All, services.Time, loggers.CreateLogger<ControllerHost>()).RunAsync(leading);
        }
    }

    private MaintenanceController Maintenance(ClusterCaches caches)
    {
        var events = new EventRecorder(
            client,
            ComponentNames.Operator,
            identity.Name,
            services.Time,
            loggers.CreateLogger<EventRecorder>()
        );
        return new MaintenanceController(
            caches.ControlPlanes,
            caches.Nodes,
            identity,
            EtcdCredentialFiles.Operator(services.Paths),
            new MaintenanceReporter(client, events, loggers.CreateLogger<MaintenanceReporter>()),
            services.Time
        );
    }

    /// <summary>
    /// Caches and lease back off when they fail; started before the API of a new cluster exists, they would be asleep when it appears.
    /// </summary>
    private async Task WaitForControlPlaneAsync(CancellationToken cancellationToken)
    {
        var started = services.Time.GetTimestamp();
        while (!await IsThereAsync(cancellationToken))
        {
            var interval = services.Time.GetElapsedTime(started) < FirstPeriod ? FirstInterval : LaterInterval;
            await Task.Delay(interval, services.Time, cancellationToken);
        }
    }

    private async Task<bool> IsThereAsync(CancellationToken cancellationToken)
    {
        try
        {
            var isThere = await client.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken) is not null;
            state.StartProblem = isThere ? null : "the ControlPlane object does not exist";
            return isThere;
        }
        catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException)
        {
            state.StartProblem = $"the ControlPlane object cannot be read: {RefusalClassifier.Explain(e)}";
            return false;
        }
    }
}

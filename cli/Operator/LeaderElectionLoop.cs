using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Services;
using Cpctl.Cluster.Status;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Logging;

namespace Cpctl.Cli.Operator;

/// <summary>Keeps the operator's caches current, competes for the leader-election Lease, and runs the controllers while it leads.</summary>
internal sealed class LeaderElectionLoop(
    IKubernetesClient client,
    LeaderElector elector,
    string node,
    Func<OperatorControllerFactory> newComposition,
    OperatorProblemTracker state,
    CliServices services,
    ILoggerFactory loggers
) : IController
{
    /// <summary>
    /// The initial interval of polling for the ControlPlane object. It is short because bootstrap waits for the first operator; polling
    /// slows down after two minutes.
    /// </summary>
    private static readonly TimeSpan FirstInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LaterInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan FirstPeriod = TimeSpan.FromMinutes(2);

    public string Name => "leadership";

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await WaitForControlPlaneAsync(cancellationToken);
        var own = new LocalSignerSetCache(services.Paths);

        // Create the controllers once and reuse them in every leadership term: they stay subscribed to the caches, so a second set would
        // duplicate the subscriptions.
        using var composition = newComposition();
        var controllers = composition.Compose();
        using var together = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var caching = new ControllerHost(
            [.. controllers.Caches.All, .. controllers.Always],
            state.Failures,
            services.Time,
            loggers.CreateLogger<ControllerHost>()
        ).RunAsync(together.Token);
        try
        {
            var usable = new LeaderSigningKeyGuard(own, state, services.Time)
            {
                IsDemoted = () => controllers.Caches.Nodes.Get(null, node)?.Spec.Role == NodeRoles.Worker,
            };
            await usable.RunWhileUsableAsync(competing => elector.RunAsync(LeadAsync, competing), cancellationToken);
        }
        finally
        {
            await together.CancelAsync();
            await caching;
        }

        Task LeadAsync(CancellationToken leading)
        {
            state.Begins();
            return new ControllerHost(
                controllers.WhileLeading,
                state.LeaderFailures,
                services.Time,
                loggers.CreateLogger<ControllerHost>()
            ).RunAsync(leading);
        }
    }

    /// <summary>
    /// Waits until the ControlPlane object is readable. The informers and leader election start only then; otherwise they would be in
    /// back-off when a new cluster's API comes up.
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
            state.StartProblem = $"the ControlPlane object cannot be read: {ApiRejectionClassifier.Explain(e)}";
            return false;
        }
    }
}

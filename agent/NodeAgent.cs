using Cpctl.Agent.Endpoint;
using Cpctl.Agent.Logging;
using Cpctl.Agent.Observing;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Kubernetes.Runtime;
using Cpctl.Api.Node;
using Cpctl.Cluster.KubernetesService;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent;

/// <summary><c>cpctl agent</c>: manages one node. If two agents run on a node, one is active and the other stands by.</summary>
public static class NodeAgent
{
    private const string Activity = "starting the agent";

    /// <summary>An agent that has run this long after a failure no longer counts as failing.</summary>
    private static readonly TimeSpan Recovered = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan IdentityPoll = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The pause after releasing the node's lock to a newer agent: long enough for that agent to take the lock, and short enough to take it
    /// back soon if that agent dies.
    /// </summary>
    private static readonly TimeSpan AfterHandOver = TimeSpan.FromSeconds(5);

    /// <summary>Runs until cancelled (then it throws <see cref="OperationCanceledException"/>).</summary>
    public static async Task RunAsync(AgentOptions options, CancellationToken cancellationToken)
    {
        FailureTracker.Current = options.Failures;
        var logger = options.Loggers.CreateLogger("Cpctl.Agent");
        var node = await IdentityAsync(options, cancellationToken);
        AgentLog.Started(logger, options.Version, node.Name, options.PodName ?? "no pod");

        using var probe = new ApiServerProbe(Path.Combine(options.Paths.PkiDirectory, "ca.crt"), LocalEndpoint.ProbeTimeout);
        var servers = new ServersFile(options.Paths);
        var discovery = new ServerDiscovery(ComponentPorts.ServerAnnouncements, probe.IsReadyAsync, options.Time, logger);
        // Read only at startup: after the node leaves, a running kubelet still needs the API to learn that its pods are gone.
        var hasLeft = RememberedNode.HasLeft(options.Paths);
        using var endpoint = new LocalEndpoint(
            ComponentPorts.LocalEndpoint,
            () => hasLeft || File.Exists(options.Paths.FirstMachineFile) ? [] : ServerList.Complete(discovery.AddTo(servers.Read()), node),
            probe.IsReadyAsync,
            options.Time,
            logger
        );

        // Open it before anything reports whether it is available.
        endpoint.Open();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task[] all =
        [
            endpoint.RunAsync(stop.Token),
            discovery.RunAsync(
                () => node.Role == NodeRole.Worker && !hasLeft && !endpoint.Servers.Any(known => known.IsInRotation),
                stop.Token
            ),
            ManageNodeAsync(options, endpoint, logger, stop.Token),
        ];
        try
        {
            await await Task.WhenAny(all);
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(all).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async Task ManageNodeAsync(
        AgentOptions options,
        LocalEndpoint endpoint,
        ILogger logger,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            using (await StandByAsync(options, logger, cancellationToken))
            {
                try
                {
                    // Reload the identity: the node's address may have changed.
                    var node = await IdentityAsync(options, cancellationToken);
                    AgentLog.Active(logger);
                    using var active = ActiveAgent.Of(options, node, endpoint);
                    using var recovery = options.Failures.SucceedsAfter(Activity, Recovered);
                    await active.RunAsync(cancellationToken);
                }
                catch (Exception e) when (!cancellationToken.IsCancellationRequested)
                {
                    // Keep the process alive, because the kubelet's connections pass through it.
                    AgentLog.BeginsAgain(logger, e.Message);
                    options.Failures.Failed(Activity, e);
                }
            }

            await Task.Delay(AfterHandOver, options.Time, cancellationToken);
        }
    }

    private static async Task<NodeIdentity> IdentityAsync(AgentOptions options, CancellationToken cancellationToken)
    {
        // Bootstrap and join may start this agent before they have written node.json.
        while (true)
        {
            if (NodeIdentity.TryLoad(options.Paths) is { } node)
                return node;

            await Task.Delay(IdentityPoll, options.Time, cancellationToken);
        }
    }

    /// <summary>Waits for the node's lock and returns it.</summary>
    private static async Task<FileLock> StandByAsync(AgentOptions options, ILogger logger, CancellationToken cancellationToken)
    {
        if (FileLock.TryAcquire(options.Paths.AgentLock) is { } free)
            return free;

        // The marker tells the active agent that this one has started and can read the stored state, so load that state first.
        _ = AgentState.Load(options.Paths);
        _ = Journal.Read(options.Paths.AgentJournal);
        if (options.PodName is { } pod)
            new StandbyMarker(options.Paths).Write(pod);

        AgentLog.StandingBy(logger);
        return await FileLock.AcquireAsync(options.Paths.AgentLock, options.Time, cancellationToken);
    }
}

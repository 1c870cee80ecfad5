using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Node;
using Cpctl.StaticPods.Agent.Endpoint;
using Cpctl.StaticPods.Agent.Observing;
using Cpctl.StaticPods.Agent.State;
using Cpctl.StaticPods.ClusterService;
using Microsoft.Extensions.Logging;

namespace Cpctl.StaticPods.Agent;

/// <summary>
/// <c>cpctl agent</c>: looks after one node, for as long as it runs. Of two agents on a node one works and the other stands by.
/// </summary>
public static class NodeAgent
{
    private static readonly TimeSpan IdentityPoll = TimeSpan.FromSeconds(1);

    /// <summary>Long enough for the successor to take the lock, short enough to be there again when it dies.</summary>
    private static readonly TimeSpan AfterHandOver = TimeSpan.FromSeconds(5);

    /// <summary>Runs until cancelled (then it throws <see cref="OperationCanceledException"/>).</summary>
    public static async Task RunAsync(AgentOptions options, CancellationToken cancellationToken)
    {
        var logger = options.Loggers.CreateLogger("Cpctl.Agent");
        var node = await IdentityAsync(options, cancellationToken);
        AgentLog.Started(logger, options.Version, node.Name, options.PodName ?? "no pod");

        using var probe = new ApiServerProbe(Path.Combine(options.Paths.PkiDirectory, "ca.crt"), LocalEndpoint.ProbeTimeout);
        var servers = new ServersFile(options.Paths);
        var discovery = new ServerDiscovery(ComponentPorts.ServerAnnouncements, probe.IsReadyAsync, options.Time, logger);
        // Not asked again: a kubelet that runs must hear that its pods are gone.
        var hasLeft = RememberedNode.HasLeft(options.Paths);
        using var endpoint = new LocalEndpoint(
            ComponentPorts.LocalEndpoint,
            () => hasLeft ? [] : ServerList.Complete(discovery.AddTo(servers.Read()), node),
            probe.IsReadyAsync,
            options.Time,
            logger
        );

        // Before anything that tells others whether it is there.
        endpoint.Open();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task[] all =
        [
            endpoint.RunAsync(stop.Token),
            discovery.RunAsync(() => node.Role == NodeRole.Worker && !hasLeft && !endpoint.Servers.Any(known => known.IsIn), stop.Token),
            LookAfterAsync(options, endpoint, logger, stop.Token),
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

    private static async Task LookAfterAsync(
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
                    // Read again: its address may have changed since.
                    var node = await IdentityAsync(options, cancellationToken);
                    AgentLog.Active(logger);
                    using var active = new ActiveAgent(options, node, endpoint);
                    await active.RunAsync(cancellationToken);
                }
                catch (Exception e) when (!cancellationToken.IsCancellationRequested)
                {
                    // The process stays, for the kubelet's connections go through it.
                    AgentLog.BeginsAgain(logger, e.Message);
                }
            }

            await Task.Delay(AfterHandOver, options.Time, cancellationToken);
        }
    }

    private static async Task<NodeIdentity> IdentityAsync(AgentOptions options, CancellationToken cancellationToken)
    {
        // Bootstrap and join start this agent while they still write.
        while (true)
        {
            if (NodeIdentity.TryLoad(options.Paths) is { } node)
                return node;

            await Task.Delay(IdentityPoll, options.Time, cancellationToken);
        }
    }

    /// <summary>Returns with the lock of the node.</summary>
    private static async Task<FileLock> StandByAsync(AgentOptions options, ILogger logger, CancellationToken cancellationToken)
    {
        if (FileLock.TryAcquire(options.Paths.AgentLock) is { } free)
            return free;

        // What the one that works goes by: this one has started and could read what it would go on from.
        _ = AgentState.Load(options.Paths);
        _ = Journal.Read(options.Paths.AgentJournal);
        if (options.PodName is { } pod)
            new StandbyMarker(options.Paths).Write(pod);

        AgentLog.StandingBy(logger);
        return await FileLock.AcquireAsync(options.Paths.AgentLock, options.Time, cancellationToken);
    }
}

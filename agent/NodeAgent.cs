using Cpctl.Agent.Certificates;
using Cpctl.Agent.Endpoint;
using Cpctl.Agent.Logging;
using Cpctl.Agent.Observing;
using Cpctl.Agent.Repair;
using Cpctl.Agent.Roles;
using Cpctl.Agent.Slots;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Cluster.KubernetesService;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent;

/// <summary><c>cpctl agent</c>: manages one node. If two agents run on a node, one is active and the other stands by.</summary>
public static class NodeAgent
{
    private const string Activity = "starting the agent";

    /// <summary>How long an agent must run after a failure before it no longer counts as failing.</summary>
    private static readonly TimeSpan Recovered = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan IdentityPoll = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The pause after releasing the node's lock to a newer agent: long enough for that agent to take the lock, and short enough to take it
    /// back soon if that agent dies.
    /// </summary>
    private static readonly TimeSpan AfterHandOver = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long the agent keeps proxying the kubelet's API connections after the node's role changed, so that the kubelet can replace the
    /// agent's pod. The wait is limited because this may already be the new pod, which has finished an interrupted change and must restart.
    /// </summary>
    private static readonly TimeSpan AfterRoleChange = TimeSpan.FromSeconds(20);

    /// <summary>
    /// Runs the agent until its role changes, one of its host mounts is replaced, or until cancelled (then it throws
    /// <see cref="OperationCanceledException"/>).
    /// </summary>
    public static async Task RunAsync(AgentOptions options, CancellationToken cancellationToken)
    {
        FailureTracker.Current = options.Failures;
        var logger = options.Loggers.CreateLogger("Cpctl.Agent");
        using var probe = new ApiServerProbe(Path.Combine(options.Paths.PkiDirectory, "ca.crt"), LocalApiProxy.ProbeTimeout);
        var slots = new ApiServerPortSwitch(options.Paths, options.Time);
        var own = new LocalApiServerProbe(options.Paths, options.Time);
        var port = new ApiPortRedirector(
            options.Paths,
            slots,
            slots.RedirectIfNoneAsync,
            async (server, token) => await probe.IsReadyAsync(server, token) && await own.AnswersAsync(server.Port, token),
            options.Time,
            logger
        );
        await UntilOneEndsAsync(
            token => [port.RunAsync(token), WatchMountsAsync(options, logger, token), ServeNodeAsync(options, probe, logger, token)],
            cancellationToken
        );
    }

    private static async Task ServeNodeAsync(
        AgentOptions options,
        ApiServerProbe probe,
        ILogger logger,
        CancellationToken cancellationToken
    )
    {
        var node = await IdentityAsync(options, logger, cancellationToken);
        AgentLog.Started(logger, options.Version, node.Name, options.PodName ?? "no pod");

        var servers = new ApiServerListFile(options.Paths);
        var discovery = new ApiServerDiscovery(ComponentPorts.ServerAnnouncements, probe.IsReadyAsync, options.Time, logger);
        // On a removed node, the local proxy gets no backends. The marker file is read only at startup: until the agent restarts, the
        // kubelet needs the proxy to learn that its pods were deleted.
        var hasLeft = StoredNodeStateReader.HasLeft(options.Paths);
        using var endpoint = new LocalApiProxy(
            ComponentPorts.LocalEndpoint,
            () =>
                hasLeft || File.Exists(options.Paths.FirstMachineFile)
                    ? []
                    : FirstNodeIsolation.Allowed(options.Paths, ApiServerList.Complete(discovery.AddTo(servers.Read()), node)),
            probe.IsReadyAsync,
            options.Time,
            logger
        );

        // Open the local endpoint before anything reports whether it is available.
        endpoint.Open();
        await UntilOneEndsAsync(
            token =>
                [
                    endpoint.RunAsync(token),
                    discovery.RunAsync(
                        () => node.Role == NodeRole.Worker && !hasLeft && !endpoint.Servers.Any(known => known.IsInRotation),
                        token
                    ),
                    ManageNodeAsync(options, endpoint, logger, token),
                ],
            cancellationToken
        );
    }

    private static async Task WatchMountsAsync(AgentOptions options, ILogger logger, CancellationToken cancellationToken)
    {
        var watch = new DeletedMountDetector(options.Paths, HostPlatform.Current.Mounts);
        AgentLog.MountReplaced(logger, await watch.RunAsync(options.Time, cancellationToken));
    }

    private static async Task UntilOneEndsAsync(Func<CancellationToken, Task[]> start, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var all = start(stop.Token);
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
        LocalApiProxy endpoint,
        ILogger logger,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            try
            {
                using var held = await StandByAsync(options, logger, cancellationToken);

                if (HasChangedRole(options, logger))
                    break;

                // Reload the identity: the node's address may have changed.
                var node = await IdentityAsync(options, logger, cancellationToken);
                foreach (var problem in RepairOf(options, logger).Run(node))
                    AgentLog.NotRepaired(logger, problem);

                AgentLog.Active(logger);
                using (var active = ActiveAgent.Of(options, node, endpoint))
                using (options.Failures.SucceedsAfter(Activity, Recovered))
                    await active.RunAsync(cancellationToken);

                if (HasChangedRole(options, logger))
                    break;
            }
            catch (Exception e) when (!cancellationToken.IsCancellationRequested)
            {
                // Restart the agent within this process instead of exiting, because the kubelet's API connections pass through the process.
                AgentLog.BeginsAgain(logger, e.Message);
                options.Failures.Failed(Activity, e);
            }

            await Task.Delay(AfterHandOver, options.Time, cancellationToken);
        }

        await Task.Delay(AfterRoleChange, options.Time, cancellationToken);
    }

    /// <summary>Finishes a committed promotion or demotion, and returns whether there was one.</summary>
    private static bool HasChangedRole(AgentOptions options, ILogger logger)
    {
        if (new NodeRoleSwitcher(options.Paths, options.Time).Finish() is not { } node)
            return false;

        AgentLog.RoleChanged(logger, node.Role);
        return true;
    }

    private static async Task<NodeIdentity> IdentityAsync(AgentOptions options, ILogger logger, CancellationToken cancellationToken)
    {
        // Wait for node.json: bootstrap and join may start this agent before they have written it.
        string? logged = null;
        while (true)
        {
            string? problem;
            try
            {
                if (RepairOf(options, logger).Identity() is { } node)
                    return node;

                problem = Path.Exists(options.Paths.NodeIdentityFile) ? NodeFileRepair.LostIdentity : null;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The repair could not write to the disk, so try to read node.json or its spare copy directly.
                var spares = options.Paths.SparesOf(options.Paths.NodeIdentityFile);
                if ((TryLoadIdentity(options.Paths) ?? TryLoadIdentity(spares)) is { } node)
                    return node;

                problem = e.Message;
            }

            if (problem is not null && problem != logged)
                AgentLog.NotRepaired(logger, logged = problem);

            await Task.Delay(IdentityPoll, options.Time, cancellationToken);
        }
    }

    private static NodeIdentity? TryLoadIdentity(NodePaths paths) => FileRepair.TryLoad(() => NodeIdentity.TryLoad(paths));

    private static NodeFileRepair RepairOf(AgentOptions options, ILogger logger) =>
        new(options.Paths, options.Time, text => AgentLog.Repaired(logger, text));

    /// <summary>Waits for the lock file that makes this process the node's only active agent, and returns the held lock.</summary>
    private static async Task<FileLock> StandByAsync(AgentOptions options, ILogger logger, CancellationToken cancellationToken)
    {
        if (FileLock.TryAcquire(options.Paths.AgentLock) is { } free)
            return free;

        // Load the agent's state before writing the standby marker, which tells the active agent that this agent can read that state.
        _ = AgentState.Load(options.Paths);
        _ = PhaseJournal.Read(options.Paths.AgentJournal);
        if (options.PodName is { } pod)
            new StandbyAgentMarker(options.Paths).Write(pod);

        AgentLog.StandingBy(logger);
        return await FileLock.AcquireAsync(options.Paths.AgentLock, options.Time, cancellationToken);
    }
}

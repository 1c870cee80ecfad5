using System.Net;
using Cpctl.Agent.Addresses;
using Cpctl.Agent.Archiving;
using Cpctl.Agent.ClusterApi;
using Cpctl.Agent.Endpoint;
using Cpctl.Agent.Etcd;
using Cpctl.Agent.Failover;
using Cpctl.Agent.LostObjects;
using Cpctl.Agent.MainLoop;
using Cpctl.Agent.Reporting;
using Cpctl.Agent.Roles;
using Cpctl.Agent.Scraping;
using Cpctl.Agent.Slots;
using Cpctl.Agent.Undoing;
using Cpctl.Agent.VirtualIP;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Cluster.Endpoint;
using Cpctl.Cluster.KubernetesService;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Membership;
using Cpctl.NodeLocal;
using Cpctl.Pki.Signers;

namespace Cpctl.Agent;

/// <summary>Composes the agent of a control-plane node, which also manages etcd, the API server and the virtual IP.</summary>
internal static class ControlPlaneAgent
{
    public static ActiveAgent Compose(AgentOptions options, NodeIdentity node, LocalApiProxy endpoint)
    {
        var (paths, time) = (options.Paths, options.Time);

        // Declared early because of a cycle: `core` asks this controller whether it holds the virtual IP, and the controller needs `core`.
        VirtualIPController? virtualIP = null;
        var core = new SharedAgentServices(options, node, endpoint, Api, () => virtualIP?.Status?.Held == true);
        var (api, logger) = (core.Api, core.Logger);
        var etcd = core.Own(new NodeEtcdMember(paths, node, core.Cri, new EtcdMetrics(core.Meter), time));
        var slots = new ApiServerPortSwitch(paths, time);
        var failover = core.Own(new EtcdFailover(paths, time, logger));
        var probe = core.Own(new OperatorProbe(() => core.Memory.State.LastGood is not null));
        var operators = new OperatorWatch(core.Client, () => api.ControlPlane, probe.ProbeAsync, time, logger);
        var address = new AddressWatch(paths, node, () => core.Memory.State.EtcdEndpoints, core.Journal, time, logger);
        var archives = new ArchivePruner(
            paths,
            () => core.View.Report,
            () => api.ControlPlane,
            core.Journal,
            core.News.Enqueue,
            core.Meter,
            time,
            logger
        );
        var peers = PeerApiServerMonitor.Of(node.Name, () => api.ControlPlane, Path.Combine(paths.PkiDirectory, "ca.crt"), time);
        virtualIP = Holder(core);
        var parts = new ControlPlaneDependencies(etcd, slots, failover);
        var demotion = new NodeDemoter(paths, node, api, parts, core.Cri, () => core.View.Observation, time);
        var role = new AgentRoleComponents(parts)
        {
            Gate = new GateClient(new EtcdGateStore(core.Own(new EtcdClientPool(EtcdCredentialFiles.Agent(paths)))), time),
            Operators = operators,
            Archives = archives,
            VirtualIP = virtualIP,
            Peers = peers,
            Duties =
            [
                peers,
                operators,
                archives,
                virtualIP,
                NodeMetrics(core),
                .. options.Duties(new(core.Client, node, () => api.ControlPlane)),
            ],
            Watches = [address.RunAsync, Leader(core).RunAsync, Route(core, slots).RunAsync, demotion.RunAsync],
        };
        return new(core, role);
    }

    private static AgentClusterClient Api(SharedAgentServices core)
    {
        var (paths, time) = (core.Options.Paths, core.Options.Time);
        var api = new AgentClusterClient(core.Client, core.Node, new LocalSignerSetCache(paths).Current, core.Wakeup, time, core.ApiLogger);

        // Save each spec edit to disk at once, not at the next poll, so that a ControlPlane restored from disk lacks no edit.
        api.OnEdit(new ControlPlaneDiskCopy(paths, time).Keep);
        return api;
    }

    private static KubernetesServiceRouteUpdater Route(SharedAgentServices core, ApiServerPortSwitch slots) =>
        new(
            () => core.View.Report?.Node.Status?.Components.FirstOrDefault(component => component.Name == ComponentNames.ApiServer)?.Ready,
            slots.RenewAsync,
            core.Options.Time
        );

    private static OperatorLeaseWatchdog Leader(SharedAgentServices core) =>
        new(
            core.Client,
            core.Memory,
            core.Undo,
            () => Rank(core),
            () => core.Reporter.Problem is null,
            core.Wakeup.Set,
            core.Options.Time,
            core.Logger
        );

    private static int Rank(SharedAgentServices core) =>
        (core.Api.ControlPlane?.Status?.Etcd?.Members ?? []).Count(member => string.CompareOrdinal(member.Name, core.Node.Name) < 0);

    private static MetricsServer NodeMetrics(SharedAgentServices core) =>
        new(
            new IPEndPoint(IPAddress.Parse(core.Node.Ip), ComponentPorts.NodeMetrics),
            () => core.Api.ControlPlane?.Spec.Metrics.Enabled == true,
            new ScrapeHandler(core.Options.Paths, new AccessReviewClient(core.Client), core.Exporter.Write, core.Options.Time)
            {
                Bundles = new(() => core.Api.ControlPlane),
            },
            core.Options.Time,
            core.Logger
        );

    private static VirtualIPController Holder(SharedAgentServices core)
    {
        var (paths, time, node, memory) = (core.Options.Paths, core.Options.Time, core.Node, core.Memory);
        var probe = core.Own(new ApiServerProbe(Path.Combine(paths.PkiDirectory, "ca.crt"), VirtualIPEligibility.ProbeTimeout));
        var pool = core.Own(new EtcdClientPool(EtcdCredentialFiles.Agent(paths), VirtualIPLease.Deadlines));
        return new VirtualIPController(
            node.Name,
            new VirtualIPSpecReader(paths).Read,
            spec => new LocalVirtualIP(spec, node.Addresses.Split(','), time),
            new VirtualIPLease(pool, () => memory.State.EtcdEndpoints),
            new VirtualIPEligibility(
                probe.IsReadyAsync,
                probe.IsListeningAsync,
                OtherNodes,
                () => core.Shutdown is { IsActive: true, HoldsAddress: true },
                time
            ),
            () => memory.State.IsLeaving,
            core.News.Enqueue,
            time,
            core.Logger
        );

        IEnumerable<string> OtherNodes() =>
            memory
                .State.EtcdEndpoints.Select(url => new Uri(url))
                .Where(url => !url.IsLoopback)
                .Select(url => url.IdnHost)
                .Except([node.Ip], StringComparer.Ordinal);
    }
}

namespace Cpctl.Api.Contract.Configuration;

/// <summary>
/// Every port that cpctl and its components listen on. A test generates the table in docs/ports.md from <see cref="All"/>.
/// </summary>
public static class ComponentPorts
{
    /// <summary>
    /// The port on which clients reach a node's API server. Nothing listens there: nftables redirects it to 6444 or 6445, whichever the API
    /// server listens on.
    /// </summary>
    public const int ApiServer = 6443;
    public const int ApiServerFirstSlot = 6444;
    public const int ApiServerSecondSlot = 6445;

    public const int EtcdClients = 2379;
    public const int EtcdPeers = 2380;

    /// <summary>The port of etcd's metrics and health endpoints, over plain HTTP.</summary>
    public const int EtcdMetrics = 2381;

    /// <summary>The client port of the temporary etcd, which serves a new cluster until the node's permanent member takes over.</summary>
    public const int TemporaryEtcdClients = 12379;
    public const int TemporaryEtcdPeers = 12380;

    public const int ControllerManager = 10257;
    public const int Scheduler = 10259;

    /// <summary>The plain HTTP port that kube-scheduler before 1.23 always opens in addition to its TLS port.</summary>
    public const int SchedulerWithoutTls = 10251;

    /// <summary>The port on which every node's agent proxies connections to a ready API server.</summary>
    public const int LocalEndpoint = 7443;

    /// <summary>The UDP port on which the operator sends an API server's address to a worker that can't reach any.</summary>
    public const int ServerAnnouncements = 7443;

    /// <summary>The UDP port on which nodes exchange encapsulated pod traffic for cpctl's pod network (spec.podNetwork).</summary>
    public const int Vxlan = 4789;

    /// <summary>The port of the health and metrics endpoints of cpctl's agent.</summary>
    public const int Agent = 10290;

    /// <summary>The port of the health, metrics and leadership endpoints of cpctl's operator.</summary>
    public const int Operator = 10291;

    /// <summary>The port on which a control-plane node's agent serves the whole node's metrics to a remote Prometheus.</summary>
    public const int NodeMetrics = 10292;

    public const int Kubelet = 10250;
    public const int KubeletHealth = 10248;

    /// <summary>
    /// The first port of the range from which a test restore of a backup takes three free ports. The range lies above the ports of
    /// Kubernetes and etcd, and below NodePorts (30000) and ephemeral ports (32768).
    /// </summary>
    public const int FirstOfDrills = 22379;
    public const int LastOfDrills = 22478;

    /// <summary>The ports that must be free before a machine becomes a node.</summary>
    public static IReadOnlyList<ComponentPort> All { get; } =
    [
        new(ApiServer, "the API server", "every address", "kubelets, agents, pods, `kubectl`, the load balancer", PortExposure.Everybody),
        new(ApiServerFirstSlot, "the API server's first slot", "every address", "probes, the node's agent", PortExposure.Node),
        new(ApiServerSecondSlot, "the API server's second slot", "every address", "probes, the node's agent", PortExposure.Node),
        new(
            EtcdClients,
            "etcd's clients",
            "the node's address and loopback",
            "the node's API server; agents and operators of every control-plane node",
            PortExposure.ControlPlane
        ),
        new(EtcdPeers, "etcd's peers", "the node's address", "the other members", PortExposure.ControlPlane),
        new(EtcdMetrics, "etcd's metrics", "loopback", "the kubelet's probes, Prometheus on the node", PortExposure.Node),
        new(
            TemporaryEtcdClients,
            "the temporary etcd",
            "the node's address",
            "as 2379, while the first node is installed or restored",
            PortExposure.ControlPlane
        ),
        new(
            TemporaryEtcdPeers,
            "the temporary etcd",
            "the node's address",
            "as 2380, while the first node is installed or restored",
            PortExposure.ControlPlane
        ),
        new(ControllerManager, "the controller manager", "loopback", "the kubelet's probes, the node's agent", PortExposure.Node),
        new(Scheduler, "the scheduler", "loopback", "the kubelet's probes, the node's agent", PortExposure.Node),
        new(LocalEndpoint, "the local endpoint", "loopback", "the kubelet, kube-proxy, cpctl's agent and operator", PortExposure.Node)
        {
            IsOnWorkers = true,
        },
        new(Agent, "cpctl's agent", "loopback", "the kubelet's probes, Prometheus on the node", PortExposure.Node) { IsOnWorkers = true },
        new(Operator, "cpctl's operator", "loopback", "the kubelet's probes, the node's agent, Prometheus on the node", PortExposure.Node),
        new(
            NodeMetrics,
            "metrics and backups, over HTTPS",
            "the node's address",
            "Prometheus; agents of control-plane nodes",
            PortExposure.Nodes
        ),
        new(Kubelet, "the kubelet", "every address", "API servers (logs, `exec`, metrics)", PortExposure.ControlPlane)
        {
            IsOnWorkers = true,
        },
    ];
}

/// <summary>
/// A port that cpctl or a component listens on, with its purpose and clients: one row of <see cref="ComponentPorts.All"/>.
/// </summary>
/// <param name="Use">The port's purpose, as in "port 6443 (for the API server)".</param>
/// <param name="Address">The node's addresses on which the port is open.</param>
/// <param name="Clients">The clients that connect to the port.</param>
/// <param name="Reach">Where the clients connect from.</param>
public sealed record ComponentPort(int Number, string Use, string Address, string Clients, PortExposure Reach)
{
    /// <summary>Whether workers also listen on this port.</summary>
    public bool IsOnWorkers { get; init; }
}

/// <summary>Where a port must be reachable from.</summary>
public enum PortExposure
{
    /// <summary>The port must be reachable only from the node itself.</summary>
    Node,

    /// <summary>The port must be reachable from control-plane nodes.</summary>
    ControlPlane,

    /// <summary>The port must be reachable from every node, because pods connect to it.</summary>
    Nodes,

    /// <summary>The port must be reachable from every node and every client of the cluster.</summary>
    Everybody,
}

namespace Cpctl.Api.Contract.Configuration;

/// <summary>
/// Every port that cpctl and what it runs listen on. docs/ports.md shows the same table; a test writes it from <see cref="All"/>.
/// </summary>
public static class ComponentPorts
{
    /// <summary>Where clients reach a node's API server. Nothing listens there: nftables redirects it to one of the two slots.</summary>
    public const int ApiServer = 6443;
    public const int ApiServerFirstSlot = 6444;
    public const int ApiServerSecondSlot = 6445;

    public const int EtcdClients = 2379;
    public const int EtcdPeers = 2380;

    /// <summary>Metrics and health, over plain HTTP.</summary>
    public const int EtcdMetrics = 2381;

    /// <summary>The etcd that a cluster begins with, until the node's own has taken over.</summary>
    public const int TemporaryEtcdClients = 12379;
    public const int TemporaryEtcdPeers = 12380;

    public const int ControllerManager = 10257;
    public const int Scheduler = 10259;

    /// <summary>Of a scheduler before 1.23, which insists on listening without TLS as well.</summary>
    public const int SchedulerWithoutTls = 10251;

    /// <summary>Leads to a ready API server, on every node: cpctl's agent listens.</summary>
    public const int LocalEndpoint = 7443;

    /// <summary>UDP, on a worker that reaches no API server: the operator announces one.</summary>
    public const int ServerAnnouncements = 7443;

    /// <summary>cpctl's agent: health and metrics.</summary>
    public const int Agent = 10290;

    /// <summary>cpctl's operator: health, metrics and whether it leads.</summary>
    public const int Operator = 10291;

    /// <summary>cpctl's agent on a control-plane node: metrics of the whole node, for a Prometheus elsewhere.</summary>
    public const int NodeMetrics = 10292;

    public const int Kubelet = 10250;
    public const int KubeletHealth = 10248;

    /// <summary>
    /// A drill takes three that are free: above those of Kubernetes and etcd, below those of NodePorts (30000) and outgoing connections
    /// (32768).
    /// </summary>
    public const int FirstOfDrills = 22379;
    public const int LastOfDrills = 22478;

    /// <summary>What has to be free before a machine becomes a node.</summary>
    public static IReadOnlyList<ComponentPort> All { get; } =
    [
        new(ApiServer, "the API server", "every address", "kubelets, agents, pods, `kubectl`, the load balancer", PortReach.Everybody),
        new(
            ApiServerFirstSlot,
            "the API server's first slot",
            "every address",
            "whoever connects to 6443, and the node's agent",
            PortReach.Everybody
        ),
        new(
            ApiServerSecondSlot,
            "the API server's second slot",
            "every address",
            "whoever connects to 6443, and the node's agent",
            PortReach.Everybody
        ),
        new(
            EtcdClients,
            "etcd's clients",
            "the node's address and loopback",
            "the node's API server; agents and operators of every control-plane node",
            PortReach.ControlPlane
        ),
        new(EtcdPeers, "etcd's peers", "the node's address", "the other members", PortReach.ControlPlane),
        new(EtcdMetrics, "etcd's metrics", "loopback", "the kubelet's probes, Prometheus on the node", PortReach.Node),
        new(
            TemporaryEtcdClients,
            "the temporary etcd",
            "the node's address",
            "as 2379, while the first node is installed or restored",
            PortReach.ControlPlane
        ),
        new(
            TemporaryEtcdPeers,
            "the temporary etcd",
            "the node's address",
            "as 2380, while the first node is installed or restored",
            PortReach.ControlPlane
        ),
        new(ControllerManager, "the controller manager", "loopback", "the kubelet's probes, the node's agent", PortReach.Node),
        new(Scheduler, "the scheduler", "loopback", "the kubelet's probes, the node's agent", PortReach.Node),
        new(LocalEndpoint, "the local endpoint", "loopback", "the kubelet, kube-proxy, cpctl's agent and operator", PortReach.Node)
        {
            IsOnWorkers = true,
        },
        new(Agent, "cpctl's agent", "loopback", "the kubelet's probes, Prometheus on the node", PortReach.Node) { IsOnWorkers = true },
        new(Operator, "cpctl's operator", "loopback", "the kubelet's probes, the node's agent, Prometheus on the node", PortReach.Node),
        new(NodeMetrics, "metrics of the node, over HTTPS", "the node's address", "Prometheus", PortReach.Nodes),
        new(Kubelet, "the kubelet", "every address", "API servers (logs, `exec`, metrics)", PortReach.ControlPlane) { IsOnWorkers = true },
    ];
}

/// <summary>One row of <see cref="ComponentPorts.All"/>.</summary>
/// <param name="Number">TCP.</param>
/// <param name="Use">What it is for, as in "port 6443 (for the API server)".</param>
/// <param name="Address">Where on the node it is open.</param>
/// <param name="Clients">Who connects.</param>
/// <param name="Reach">From where they connect.</param>
public sealed record ComponentPort(int Number, string Use, string Address, string Clients, PortReach Reach)
{
    /// <summary>Workers have it too.</summary>
    public bool IsOnWorkers { get; init; }
}

/// <summary>From where a port must be reached.</summary>
public enum PortReach
{
    /// <summary>From the node itself only.</summary>
    Node,

    /// <summary>From control-plane nodes.</summary>
    ControlPlane,

    /// <summary>From every node: pods that are there connect.</summary>
    Nodes,

    /// <summary>From every node and every client of the cluster.</summary>
    Everybody,
}

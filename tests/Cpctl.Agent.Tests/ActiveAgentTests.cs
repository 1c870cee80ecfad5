using Cpctl.Agent.Endpoint;
using Cpctl.Agent.Etcd;
using Cpctl.Agent.Failover;
using Cpctl.Agent.Slots;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Agent.Tests;

[Trait("Category", "Unit")]
public sealed class ActiveAgentTests : IDisposable
{
    private const string Kubeconfig = """
        current-context: test
        contexts: [{ name: test, context: { cluster: test } }]
        clusters: [{ name: test, cluster: { server: "https://127.0.0.1:1" } }]
        """;

    private static readonly string[] OnEveryNode =
    [
        "RegistryCredentialsWatch",
        "ApiServerListFileWriter",
        "ApiEndpointMonitor",
        "MachineServiceCoordinator",
        "MachineServiceHealthMonitor",
        "HostRepairWatch",
        "PodNetworkController",
    ];

    private readonly FakeTimeProvider _time = new();
    private readonly TemporaryNode _node = new();
    private readonly LocalApiProxy _endpoint;
    private int _dutiesAsked;

    public ActiveAgentTests() => _endpoint = new(0, () => [], (_, _) => Task.FromResult(true), _time, NullLogger.Instance);

    public void Dispose()
    {
        _endpoint.Dispose();
        _node.Dispose();
    }

    [Fact]
    public void Of_Worker_HasOnlyTheDutiesOfEveryNode()
    {
        using var agent = Compose(NodeRole.Worker);

        Assert.Equal(OnEveryNode, agent.Duties.Select(duty => duty.GetType().Name));
        Assert.Equal(0, _dutiesAsked);
        Assert.Equal(["WorkerPromoter"], agent.Role.Watches.Select(watch => watch.Target!.GetType().Name));
        Assert.Null(agent.Role.ControlPlane);
    }

    [Fact]
    public void Of_ControlPlaneNode_AlsoManagesEtcdApiServerAndAddress()
    {
        using var agent = Compose(NodeRole.ControlPlane);

        string[] duties =
        [
            .. OnEveryNode,
            "PeerApiServerMonitor",
            "OperatorWatch",
            "ArchivePruner",
            "VirtualIPController",
            "MetricsServer",
        ];
        string[] watches = ["AddressWatch", "OperatorLeaseWatchdog", "KubernetesServiceRouteUpdater", "NodeDemoter"];
        Assert.Equal(duties, agent.Duties.Select(duty => duty.GetType().Name));
        Assert.Equal(1, _dutiesAsked);
        Assert.Equal(watches, agent.Role.Watches.Select(watch => watch.Target!.GetType().Name));
        Assert.IsType<NodeEtcdMember>(agent.Role.ControlPlane!.Etcd);
        Assert.IsType<ApiServerPortSwitch>(agent.Role.ControlPlane.Slots);
        Assert.IsType<EtcdFailover>(agent.Role.ControlPlane.Failover);
    }

    private ActiveAgent Compose(NodeRole role)
    {
        TemporaryNode.Write(_node.Paths.AgentKubeconfig, Kubeconfig);
        var options = new AgentOptions
        {
            Paths = _node.Paths,
            Time = _time,
            Failures = new FailureTracker(_time),
            Loggers = NullLoggerFactory.Instance,
            Version = "1.0.0",
            Duties = _ =>
            {
                _dutiesAsked++;
                return [];
            },
        };
        return ActiveAgent.Of(options, new NodeIdentity("n1", "127.0.0.1", role, Guid.Empty, "127.0.0.1:1"), _endpoint);
    }
}

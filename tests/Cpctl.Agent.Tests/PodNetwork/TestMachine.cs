using Cpctl.Agent.PodNetwork;
using Cpctl.Agent.Tests.Nftables;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Links;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;

namespace Cpctl.Agent.Tests.PodNetwork;

/// <summary>A node, a router or a pod: a network namespace with files and a container runtime of its own.</summary>
internal sealed class TestMachine : IPodRoutes, IDisposable
{
    private readonly NetworkNamespace _network = NetworkNamespace.Create();
    private readonly TemporaryNode _files = new();
    private readonly PodRoutes _routes = new();

    public TestMachine()
    {
        Setup = new PodNetworkSetup(Paths, Cri, TimeProvider.System) { Nft = _network.Nft, Routes = this };
        Run("echo 1 > /proc/sys/net/ipv4/conf/all/rp_filter");
    }

    public NodePaths Paths => _files.Paths;

    public FakeCri Cri { get; } = new();

    public PodNetworkSetup Setup { get; }

    public int ProcessId => _network.ProcessId;

    /// <summary>The start of a shell command that runs on this machine.</summary>
    public string Enter => string.Join(' ', _network.Enter);

    /// <param name="addresses">Separated by spaces, as are the subnets.</param>
    public static KubeNode Node(string name, string addresses, string subnets) =>
        new()
        {
            Metadata = new() { Name = name },
            Spec = new() { PodCIDRs = subnets.Split(' ', StringSplitOptions.RemoveEmptyEntries) },
            Status = new() { Addresses = [.. addresses.Split(' ').Select(one => new NodeAddress { Type = "InternalIP", Address = one })] },
        };

    public static NodeIdentity Identity(string name, string address) => new(name, address, NodeRole.Worker, Guid.Empty, "192.0.2.1:6443");

    public IReadOnlyList<NetworkLink> Links() => _network.Inside(() => NetworkLink.All);

    public void Apply(PodNetworkPlan plan) => _network.Inside(() => _routes.Apply(plan));

    public void Remove() => _network.Inside(_routes.Remove);

    /// <summary>Waits until eth0 has a carrier, which the kernel reports a moment after the link is set up.</summary>
    public void WaitForLink() => Run("""timeout 60 sh -c 'until ip link show eth0 | grep -q "state UP"; do sleep 0.02; done'""");

    public string Run(string command) => _network.Run(command);

    public void Dispose()
    {
        _network.Dispose();
        _files.Dispose();
    }
}

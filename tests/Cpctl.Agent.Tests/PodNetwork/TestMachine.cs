using System.Diagnostics;
using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;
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
    private const int NetworkNamespaces = 0x40000000;

    private readonly NetworkNamespace _network = NetworkNamespace.Create();
    private readonly TemporaryNode _files = new();
    private readonly PodRoutes _routes = new();

    public TestMachine()
    {
        Setup = new PodNetworkSetup(Paths, Cri, TimeProvider.System)
        {
            Nft = new([.. _network.Enter, "nft"], TimeProvider.System),
            Routes = this,
        };
        Run("echo 1 > /proc/sys/net/ipv4/conf/all/rp_filter");
    }

    public NodePaths Paths => _files.Paths;

    public FakeCri Cri { get; } = new();

    public PodNetworkSetup Setup { get; }

    public string ProcessId => _network.Enter[1].Split('/')[2];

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

    public IReadOnlyList<NetworkLink> Links()
    {
        IReadOnlyList<NetworkLink> links = [];
        Inside(() => links = NetworkLink.All);
        return links;
    }

    public void Apply(PodNetworkPlan plan) => Inside(() => _routes.Apply(plan));

    public void Remove() => Inside(_routes.Remove);

    /// <summary>Waits until eth0 has a carrier, which the kernel reports a moment after the link is set up.</summary>
    public void WaitForLink() => Run("""timeout 60 sh -c 'until ip link show eth0 | grep -q "state UP"; do sleep 0.02; done'""");

    public string Run(string command)
    {
        string[] all = [.. _network.Enter, "sh", "-ec", command];
        using var process = Process.Start(
            new ProcessStartInfo(all[0], all[1..]) { UseShellExecute = false, RedirectStandardOutput = true }
        )!;
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        Assert.True(process.ExitCode == 0, $"{command} failed: {output}");
        return output.Trim();
    }

    public void Dispose()
    {
        _network.Dispose();
        _files.Dispose();
    }

    [DllImport("libc", EntryPoint = "setns")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SetNamespace(int descriptor, int kind);

    /// <summary>Runs work on a thread in the namespace. The work must start no thread, which would stay there.</summary>
    private void Inside(Action work)
    {
        ExceptionDispatchInfo? error = null;
        var thread = new Thread(() =>
        {
            try
            {
                using var network = File.OpenHandle($"/proc/{ProcessId}/ns/net");
                Assert.Equal(0, SetNamespace(network.DangerousGetHandle().ToInt32(), NetworkNamespaces));
                work();
            }
            catch (Exception e)
            {
                error = ExceptionDispatchInfo.Capture(e);
            }
        });
        thread.Start();
        thread.Join();
        error?.Throw();
    }
}

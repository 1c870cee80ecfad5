using System.Text.Json.Nodes;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Clusters;
using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Releases;
using Cpctl.DevCluster.Workstations;

namespace Cpctl.EndToEnd.Tests;

/// <summary>Bare nodes for tests that install, or fail to, on a machine of their own.</summary>
[CollectionDefinition(Collection)]
public sealed class FreshNodes : IAsyncLifetime, ICollectionFixture<FreshNodes>
{
    public const string Collection = "fresh nodes";

    private readonly Cluster _cluster = new(
        TestContext.Current.TestCollection?.TestCollectionDisplayName switch
        {
            LifecycleNodes.Collection => TestClusters.Lifecycle,
            HostNetworkingNodes.Collection => TestClusters.HostNetworking,
            _ => TestClusters.Fresh,
        },
        Log.Progress
    );
    private Toolchain? _toolchain;
    private Node? _bare;

    public Toolchain Toolchain => _toolchain ?? throw new InvalidOperationException("The fixture has not been initialised.");

    public async ValueTask InitializeAsync()
    {
        RunningCollections.Begin();
        // First, because it starts the container engine.
        _toolchain = await Toolchain.PrepareAsync(null, Log.Progress, CancellationToken.None);
        await _cluster.RemoveAsync();
    }

    public async ValueTask DisposeAsync()
    {
        RunningCollections.End();
        await _cluster.RemoveAsync();
        _cluster.Dispose();
    }

    public string VirtualAddress => _cluster.Settings.VirtualAddress;

    public Installer Installer => new(_cluster, Toolchain, Log.Progress);

    /// <summary>Installs clusters whose endpoint is a virtual address.</summary>
    public Installer VirtualAddressInstaller => new(_cluster, Toolchain, Log.Progress) { VirtualAddress = VirtualAddress };

    /// <summary>Returns a shared node on which nothing is installed. Tests must leave it that way.</summary>
    public async Task<Node> BareAsync() => _bare ??= await AddAsync("bare1");

    public Task<Node> AddAsync(string name) => _cluster.AddNodeAsync(name, Toolchain, cancellationToken: Cancellation);

    /// <summary>Runs a test that adds its machines through a workstation, and removes them afterwards.</summary>
    public Task WithWorkstationAsync(Func<SshWorkstation, Task> test) => WithWorkstationAsync(Toolchain, test);

    /// <summary>Runs such a test with machines that are made of another toolchain.</summary>
    public async Task WithWorkstationAsync(Toolchain toolchain, Func<SshWorkstation, Task> test)
    {
        var before = (await _cluster.NodesAsync(Cancellation)).Select(node => node.Name).ToList();
        using var workstation = new SshWorkstation(_cluster, toolchain, Log.Progress);
        try
        {
            await test(workstation);
        }
        finally
        {
            var after = await _cluster.NodesAsync(CancellationToken.None);
            await KeepEvidenceAndRemoveAsync(after.ExceptBy(before, node => node.Name, StringComparer.Ordinal));
        }
    }

    public Task RemoveAsync(Node node) => _cluster.RemoveNodeAsync(node.Name, Cancellation);

    public async Task KeepEvidenceAndRemoveAsync(IEnumerable<Node> nodes)
    {
        foreach (var node in nodes)
        {
            await Evidence.KeepAsync(node);
            await RemoveAsync(node);
        }
    }

    /// <summary>Runs a test on a new node, keeps its evidence, and removes it.</summary>
    public Task WithNodeAsync(string name, Func<Node, Task> test) => WithNodesAsync([name], added => test(added[0]));

    /// <summary>Runs a test on new nodes, keeps their evidence, and removes them.</summary>
    public async Task WithNodesAsync(string[] names, Func<Node[], Task> test)
    {
        var added = new List<Node>();
        try
        {
            foreach (var name in names)
                added.Add(await AddAsync(name));
            await test([.. added]);
        }
        finally
        {
            await KeepEvidenceAndRemoveAsync(added);
        }
    }

    /// <summary>Runs a test whose new nodes have another release of Kubernetes.</summary>
    public async Task WithKubernetesAsync(KubernetesRelease release, Func<Task> test) =>
        await WithToolchainAsync(await Toolchain.WithKubernetesAsync(release, Log.Progress, Cancellation), test);

    /// <summary>Runs a test whose new nodes are made of another toolchain.</summary>
    public async Task WithToolchainAsync(Toolchain toolchain, Func<Task> test)
    {
        var usual = Toolchain;
        _toolchain = toolchain;
        try
        {
            await test();
        }
        finally
        {
            _toolchain = usual;
        }
    }

    /// <summary>Puts images on every node.</summary>
    public Task ImportAsync(params ImageArchive[] images) => _cluster.ImportAsync(images, Cancellation);

    /// <summary>HOST:PORT of the load balancer.</summary>
    public string Endpoint => _cluster.LoadBalancer.Address + ":6443";

    public Task AddLoadBalancerAsync() => _cluster.AddLoadBalancerAsync(Toolchain, Cancellation);

    /// <summary>Puts the configuration file of a one-node control plane where the tests' bootstrap reads it.</summary>
    /// <param name="endpoint">HOST:PORT of the API; the node's own when null.</param>
    /// <param name="change">Changes the file before it is written.</param>
    public Task WriteConfigurationAsync(Node node, string? endpoint = null, Action<JsonObject>? change = null)
    {
        var file = ControlPlaneFile.Create(Toolchain, endpoint ?? node.Address + ":6443");
        change?.Invoke(file);
        return node.WriteFileAsync(ControlPlaneFile.Path, ControlPlaneFile.Text(file), Cancellation);
    }
}

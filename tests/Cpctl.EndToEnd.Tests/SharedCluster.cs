using System.Text.Json.Nodes;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Clusters;
using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.Upgrades;

namespace Cpctl.EndToEnd.Tests;

/// <summary>
/// A three-node control plane behind a load balancer, installed once a run as a user would, for tests that leave it whole.
/// <see cref="CleanStart"/> installs it. Tests of upgrades run first. Each node has another of <see cref="NodeSystem.Mixed"/>.
/// <see cref="SingleNodeCluster"/> is another one, with containerd 2.
/// </summary>
[CollectionDefinition(Collection)]
[TestClassOrderer<OlderReleaseFirst>]
[NoteFailures]
public sealed class SharedCluster : IAsyncLifetime, ICollectionFixture<SharedCluster>, IClassFixture<CleanStart>
{
    public const string Collection = "shared cluster";

    private readonly bool _isSingle = TestContext.Current.TestCollection?.TestCollectionDisplayName == SingleNodeCluster.Collection;
    private readonly Cluster _cluster;
    private Toolchain? _toolchain;
    private UpgradeReleases? _releases;
    private Node? _bare;

    public SharedCluster() => _cluster = new Cluster(_isSingle ? TestClusters.SingleNode : TestClusters.Shared, Log.Progress);

    public bool IsInstalled { get; private set; }

    /// <summary>The number of cluster installations that were started in this run.</summary>
    public int Installations { get; private set; }

    /// <summary>
    /// The older and newer releases for the upgrade tests. Available only if the cluster was installed in the older release.
    /// </summary>
    public UpgradeReleases Releases =>
        _releases ?? throw new InvalidOperationException("The cluster was not installed in an older release.");

    private Toolchain Toolchain => _toolchain ?? throw new InvalidOperationException("The cluster is not installed.");

    public Installer Installer => new(_cluster, Toolchain, Log.Progress);

    public IReadOnlyList<Node> Nodes { get; private set; } = [];

    /// <summary>HOST:PORT of the load balancer.</summary>
    public string Endpoint => _cluster.LoadBalancer.Address + ":6443";

    /// <summary>An address of the cluster's network that nobody has.</summary>
    public string UnusedAddress => _cluster.LoadBalancer.Address[.._cluster.LoadBalancer.Address.LastIndexOf('.')] + ".250";

    public string EtcdImage => ImageNames.Etcd(Toolchain.Etcd.Version);

    public static string PauseImage => ImageNames.Pause;

    public ValueTask InitializeAsync()
    {
        RunningCollections.Begin();
        // Three nodes run only beside the lifecycle, which by then mostly waits for the rotation of its CA.
        return _isSingle ? ValueTask.CompletedTask : new ValueTask(RunningCollections.AtMostAsync(2));
    }

    /// <summary>Removes the nodes that there are, and installs the cluster on new ones.</summary>
    /// <param name="olderRelease">With what upgrades begin with.</param>
    /// <param name="failed">The test that may have broken the nodes that there are: they are asked for evidence.</param>
    public async Task InstallAsync(bool olderRelease, string? failed = null)
    {
        if (failed is not null)
            await KeepEvidenceAsync(failed);
        Installations++;
        IsInstalled = false;
        try
        {
            await InstallNodesAsync(olderRelease);
        }
        catch
        {
            await KeepEvidenceAsync(nameof(SharedCluster));
            throw;
        }
        IsInstalled = true;
    }

    public async ValueTask DisposeAsync()
    {
        RunningCollections.End();
        await KeepEvidenceAsync(nameof(SharedCluster));
        await _cluster.RemoveAsync();
        _cluster.Dispose();
    }

    /// <summary>A node of the same network that belongs to no cluster; tests that share it leave it so.</summary>
    public async Task<Node> BareNodeAsync() => _bare ??= await AddAsync("bare1");

    /// <summary>Adds a node with nothing installed, for one test.</summary>
    public Task<Node> AddAsync(string name) => AddAsync(name, _isSingle ? NodeSystem.Containerd2 : NodeSystem.Debian13);

    public async Task<Node> AddAsync(string name, NodeSystem system)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var machine = await Toolchain.OnAsync(system, Log.Progress, cancellationToken);
        return await _cluster.AddNodeAsync(name, machine, cancellationToken: cancellationToken);
    }

    public Task RemoveAsync(Node node) => _cluster.RemoveNodeAsync(node.Name, TestContext.Current.CancellationToken);

    /// <summary>Replaces a node in the cluster's node list, so that later tests use its replacement.</summary>
    public void Replaced(Node node, Node successor) => Nodes = [.. Nodes.Select(other => other == node ? successor : other)];

    /// <summary>Runs something while nobody reaches the cluster's endpoint: its load balancer is stopped.</summary>
    public async Task WithoutLoadBalancerAsync(Func<Task> action)
    {
        await _cluster.LoadBalancer.StopAsync(TestContext.Current.CancellationToken);
        try
        {
            await action();
        }
        finally
        {
            await _cluster.LoadBalancer.StartAsync(CancellationToken.None);
        }
    }

    private async Task InstallNodesAsync(bool olderRelease)
    {
        (Nodes, _bare) = ([], null);
        // First, because it starts the container engine.
        _toolchain = await Toolchain.PrepareAsync(null, Log.Progress, CancellationToken.None);
        await _cluster.RemoveAsync();
        _releases = olderRelease ? await UpgradeReleases.PrepareAsync(_toolchain, Log.Progress, CancellationToken.None) : null;
        _toolchain = _releases?.Old ?? _toolchain;
        await _cluster.AddLoadBalancerAsync(_toolchain);
        var added = new List<Node>();
        foreach (var system in _isSingle ? [NodeSystem.Containerd2] : NodeSystem.Mixed)
            added.Add(await AddAsync($"cp{added.Count + 1}", system));
        Nodes = added;

        // The tests roll out many revisions, and by default would wait five seconds for each on each node.
        await Installer.BootstrapAsync(Nodes[0], file => file["spec"]!["rollout"] = new JsonObject { ["minReadySeconds"] = 1 });
        await Installer.JoinAsync(Nodes[0], Nodes.Skip(1));
        _toolchain = _releases?.New ?? _toolchain;

        // A new cluster's operator takes its definitions over once, which would undo what the first test does to them.
        await Eventually.HoldsAsync("the operator has taken its definitions over", TimeSpan.FromMinutes(4), async () =>
        {
            var version = await Nodes[0].KubectlAsync("get configmap -n cpctl-system own-objects -o jsonpath='{.data.version}'");
            return version.Trim() == "0.0.0" ? "the record is still bootstrap's" : null;
        });
    }

    /// <summary>Imports an image on every node, replacing any image of the same name.</summary>
    public Task ImportAsync(ImageArchive image) => _cluster.ImportAsync([image], TestContext.Current.CancellationToken);

    private async Task KeepEvidenceAsync(string test)
    {
        foreach (var node in Nodes)
            await Evidence.KeepAsync(node, test);
    }
}

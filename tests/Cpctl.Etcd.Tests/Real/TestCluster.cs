using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;
using Cpctl.Etcd.Restoration;

namespace Cpctl.Etcd.Tests.Real;

/// <summary>
/// Real etcd members on loopback ports and the membership loop over them. The test plays the agents: it starts a node's etcd when the node
/// is in the list.
/// </summary>
internal sealed class TestCluster : IAsyncDisposable
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ChangeTimeout = TimeSpan.FromSeconds(60);
    private readonly DirectoryInfo _directory = TemporaryFolder.Create();
    private readonly Dictionary<string, TestMember> _members = [];
    private int? _snapshotCount;

    private TestCluster(EtcdRelease release)
    {
        Release = release;
        Certificates = new Certificates(Path.Combine(_directory.FullName, "pki"));
        Pool = new EtcdClientPool(Certificates.Client);
        Observer = new ClusterObserver(Pool);
    }

    internal EtcdRelease Release { get; }

    internal Certificates Certificates { get; }

    internal EtcdClientPool Pool { get; }

    internal ClusterObserver Observer { get; }

    internal IReadOnlyCollection<string> Endpoints => [.. _members.Values.Select(m => m.ClientUrl)];

    internal static async Task<TestCluster> CreateAsync(string suite) => new(await EtcdRelease.OfSuiteAsync(suite));

    /// <summary>A cluster of one running member.</summary>
    internal static async Task<TestCluster> StartAsync(
        string suite,
        string firstName = MembershipRequests.BootstrapName,
        int? snapshotCount = null
    )
    {
        var cluster = new TestCluster(await EtcdRelease.OfSuiteAsync(suite)) { _snapshotCount = snapshotCount };
        var first = cluster.Node(firstName);
        first.Launch(MemberIdentity.First(firstName, first.PeerUrl, epoch: 1, Guid.NewGuid().ToString("N")));
        await cluster.DisposeOnFailureAsync(cluster.ServingAsync(first));
        return cluster;
    }

    /// <summary>Voters cp1, cp2, … that all run; the first was alone before.</summary>
    internal static async Task<TestCluster> OfVotersAsync(string suite, int voters, int? snapshotCount = null)
    {
        var cluster = await StartAsync(suite, "cp1", snapshotCount);
        var driver = new PlanDriver(cluster);
        driver.RequestVoters(voters);
        await cluster.DisposeOnFailureAsync(driver.UntilSettledAsync());
        return cluster;
    }

    /// <summary>Voters cp1, cp2 and cp3, joined without the membership loop.</summary>
    internal static async Task<TestCluster> OfThreeJoinedAsync(string suite)
    {
        var cluster = await StartAsync(suite, "cp1");
        await cluster.DisposeOnFailureAsync(cluster.JoinAsync("cp2", cluster.Client("cp1")));
        await cluster.DisposeOnFailureAsync(cluster.JoinAsync("cp3", cluster.Client("cp1")));
        return cluster;
    }

    /// <summary>Returns the path of a scratch directory that is deleted with the test cluster.</summary>
    internal string Scratch(string name) => Path.Combine(_directory.FullName, name);

    /// <summary>The node of that name; not started by this.</summary>
    internal TestMember Node(string name)
    {
        if (!_members.TryGetValue(name, out var member))
        {
            member = new TestMember(Directory.CreateDirectory(Scratch(name)).FullName, name, Release, Certificates)
            {
                SnapshotCount = _snapshotCount ?? new EtcdSpec().SnapshotCount,
            };
            _members.Add(name, member);
        }

        return member;
    }

    internal EtcdMemberClient Client(string name) => Pool.At(Node(name).ClientUrl);

    /// <summary>Returns a status that tells the operator where these members are.</summary>
    internal EtcdClusterStatus StatusWith(params string[] names) => new() { Members = [.. names.Select(name => Node(name).StatusEntry)] };

    internal Task<ClusterView> ObserveAsync() => Observer.ObserveAsync(Endpoints, Cancellation);

    internal Task ServingAsync(TestMember member) => UntilAcceptedAsync($"{member.Name} serves", StartTimeout, async () =>
        {
            Assert.False(member.Process.HasExited, member.Process.Log);
            await Pool.At(member.ClientUrl).ProbeAsync(Cancellation);
        });

    /// <summary>Stops a node's etcd in good order, starts it again and waits until it serves.</summary>
    internal async Task RestartAsync(string name)
    {
        await Node(name).Process.TerminateAsync();
        Node(name).Launch();
        await ServingAsync(Node(name));
    }

    /// <summary>Starts a node's etcd on a restored data directory and waits until it serves.</summary>
    internal Task StartRestoredAsync(RestoredMember first, long epoch)
    {
        var node = Node(first.Name);
        var identity = MemberIdentity.First(node.Name, node.PeerUrl, epoch, first.Token) with
        {
            ClusterId = MemberId.ToText(first.ClusterId),
            MemberId = MemberId.ToText(first.MemberId),
            HasStarted = true,
        };
        new DataDirectoryValidator(node.DataDirectory).Stamp(identity);
        node.Launch(identity);
        return ServingAsync(node);
    }

    /// <summary>Starts a node's etcd as its agent would once its peer URL is in the member list.</summary>
    internal async Task StartJoinedAsync(string name, EtcdMemberClient source)
    {
        var node = Node(name);
        var identity = MemberIdentity.Joining(await source.MembersAsync(Cancellation), name, node.PeerUrl, epoch: 1);
        Assert.NotNull(identity);
        node.Launch(identity);
    }

    /// <summary>Makes a voter of a node, without the membership loop.</summary>
    internal async Task JoinAsync(string name, EtcdMemberClient source)
    {
        EtcdMemberListEntry? learner = null;
        await PersistAsync($"{name} is added", async () => learner = await source.AddLearnerAsync(Node(name).PeerUrl, Cancellation));
        await StartJoinedAsync(name, source);
        await PersistAsync($"{name} is promoted", () => source.PromoteAsync(learner!.Id, Cancellation));
        await ServingAsync(Node(name));
    }

    // etcd refuses a change until it has seen every member for some seconds.
    private static Task PersistAsync(string what, Func<Task> change) => UntilAcceptedAsync(what, ChangeTimeout, change);

    private static Task UntilAcceptedAsync(string what, TimeSpan timeout, Func<Task> request) =>
        Eventually.TrueAsync(what, timeout, async () =>
        {
            try
            {
                await request();
                return true;
            }
            catch (EtcdException)
            {
                return false;
            }
        });

    public async ValueTask DisposeAsync()
    {
        foreach (var member in _members.Values)
            await member.DisposeAsync();

        Pool.Dispose();
        _directory.Delete(recursive: true);
    }

    /// <summary>Awaits a step of the set-up, during which no test owns the cluster.</summary>
    private async Task DisposeOnFailureAsync(Task step)
    {
        try
        {
            await step;
        }
        catch
        {
            await DisposeAsync();
            throw;
        }
    }
}

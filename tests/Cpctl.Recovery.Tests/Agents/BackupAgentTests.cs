using Cpctl.Agent;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Agents;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Status;
using Cpctl.Recovery.Tests.PointsInTime;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Recovery.Tests.Agents;

[Trait("Category", "Unit")]
public sealed class BackupAgentTests
{
    private readonly FakeKubernetes _api = new();
    private readonly FakeTimeProvider _time = new();

    private AgentControllerContext Context =>
        new(_api, new NodeIdentity("cp1", "10.0.0.1", NodeRole.ControlPlane, Guid.Empty, "10.0.0.1:6443"), () => null);

    [Fact]
    public async Task Restart_AfterTheRetentionFailed_ReportsItUntilAnotherNodeMakesABackup()
    {
        using var node = new TemporaryNode();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var failures = new FailureTracker(_time);
        FailureTracker.Current = failures;
        AddBackup("first", "cp1");
        await BackupStatusPatch.WriteAsync(_api, "first", BackupStatusPatch.NotPruned("AccessDenied"), seen: null, stop.Token);
        using var agent = Agent(node, TimeProvider.System);

        var running = agent.RunAsync(stop.Token);

        AdvanceUntil(() => failures.Lasting.Any(failure => failure is { IsNotice: true, Error: "AccessDenied" }));
        AddBackup("second", "cp2");
        AdvanceUntil(() => failures.Lasting.Count == 0);
        await stop.CancelAsync();
        await Task.WhenAny(running);
    }

    [Fact]
    public async Task Leftovers_OfAnOpenBackupAppearAfterTheCleanUp_AreRemovedAgain()
    {
        using var node = new TemporaryNode();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        using var agent = Agent(node, _time);
        var running = agent.RunAsync(stop.Token);

        for (var round = 0; round < 2; round++)
        {
            Directory.CreateDirectory(Path.Combine(node.Paths.OpenBackupDirectory, "etcd"));
            AdvanceUntil(() => !Path.Exists(node.Paths.OpenBackupDirectory));
        }

        await stop.CancelAsync();
        await Task.WhenAny(running);
    }

    [Theory]
    [InlineData("/first", "", 0, null)]
    [InlineData("/first", "/new", 0, null)]
    [InlineData("/new", "", 9, "/new")]
    [InlineData("/new", "/second", 2, "/new")]
    [InlineData("/new", "/second", 3, null)]
    public void Backup_DirectoryIsNotMounted_WaitsOnlyForTheFirst(string first, string other, int minutes, string? expected)
    {
        var spec = new BackupSpec
        {
            Destination = new() { Directory = first },
            AdditionalDestinations = other == "" ? null : [new() { Directory = other }],
        };

        Assert.Equal(expected, BundleDelivery.Awaited(spec, directory => directory != "/new", TimeSpan.FromMinutes(minutes)));
    }

    [Fact]
    public async Task Retention_FailsAtTheOnlyDestinationThatHasTheBundle_TheFailedBackupSaysBoth()
    {
        using var node = new TemporaryNode();
        var cancellation = TestContext.Current.CancellationToken;
        SignerSet.Create(new PkiSettings { Endpoint = "10.0.0.1:6443" }, TimeProvider.System).Save(node.Paths);
        var (unmounted, broken) = (Path.Combine(node.Paths.Root, "new"), Path.Combine(node.Paths.Root, "second"));
        using var first = new BundleDelivery(new() { Directory = unmounted });
        using var second = new BundleDelivery(new() { Directory = broken });
        await BundleDelivery.EachAsync(
            [first, second],
            one => one.OpenAsync(_api, directory => directory == broken, _time, cancellation),
            cancellation
        );
        using var chain = await StoredChain.CreateAsync(segments: 0);
        using var store = new BundleStore(new DirectoryDestination(chain.Place));
        second.Record = (await store.ListAsync(cancellation))[0].Record;
        TemporaryNode.Write(broken, "a file in place of the directory");
        AddBackup("first", "cp1");

        await new NodeBackupPruner(Context, node.Paths, NullLogger.Instance).ApplyAsync(
            _api.Get(ResourceTypes.EtcdBackups, null, "first"),
            new(),
            [first, second],
            [],
            cancellation
        );

        var status = _api.Get(ResourceTypes.EtcdBackups, null, "first").Status!;
        Assert.StartsWith(
            $"{unmounted} becomes visible to the agent with the next revision; old backups",
            status.Message,
            StringComparison.Ordinal
        );
        Assert.StartsWith($"at {broken}: ", BackupStatusPatch.WhyNotPruned(status), StringComparison.Ordinal);
    }

    private BackupAgent Agent(TemporaryNode node, TimeProvider time) =>
        new(Context, _ => true, node.Paths, time, NullLoggerFactory.Instance, "0.1.0", new FakeCri());

    private void AdvanceUntil(Func<bool> holds)
    {
        Assert.True(SpinWait.SpinUntil(HoldsLater, TimeSpan.FromMinutes(1)));

        bool HoldsLater()
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            return holds();
        }
    }

    private void AddBackup(string name, string node) =>
        _api.Put(
            ResourceTypes.EtcdBackups,
            new EtcdBackup
            {
                Metadata = new ObjectMeta { Name = name },
                Status = new EtcdBackupStatus
                {
                    Phase = BackupPhases.Succeeded,
                    Node = node,
                    File = name,
                    StartedAt = _time.GetUtcNow(),
                },
            }
        );
}

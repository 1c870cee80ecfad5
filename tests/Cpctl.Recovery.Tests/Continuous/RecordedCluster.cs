using System.Collections.Concurrent;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Restoration;
using Cpctl.Etcd.Tests.Real;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Agents;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Continuous;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Segments;
using Cpctl.Recovery.Tests.PointsInTime;
using Mvccpb;

namespace Cpctl.Recovery.Tests.Continuous;

/// <summary>A real etcd whose bundles and segments go to a directory. The test runs the rounds of its writers.</summary>
internal sealed class RecordedCluster : IAsyncDisposable
{
    private readonly TemporaryNode _node = new();
    private readonly Certificates _certificates;
    private readonly AgeIdentity _identity = AgeIdentity.Create();
    private readonly List<SegmentWriter> _writers = [];
    private readonly string _suite;
    private EtcdLineage _history = null!;
    private int _bundles;

    private RecordedCluster(string suite)
    {
        (_suite, _certificates) = (suite, new Certificates(At("pki")));
        TemporaryNode.Write(At("key"), _identity.ToKeyFile(default));
        Signers = SignerSet.Create(Settings, TimeProvider.System);
        new NodeIdentity("cp1", "127.0.0.1", NodeRole.ControlPlane, Signers.ClusterId, "127.0.0.1:6443").Save(_node.Paths);
    }

    public static PkiSettings Settings { get; } = new() { Endpoint = "127.0.0.1:6443" };

    public RealEtcd Etcd { get; private set; } = null!;

    public SignerSet Signers
    {
        get;
        set => (field = value).Save(_node.Paths);
    }

    public string Place => At("backups");

    public string Segments => Path.Combine(Place, _history.Folder);

    /// <summary>Why the destination takes no segment; null while it does.</summary>
    public string? Outage { get; set; }

    public ConcurrentQueue<string> Warnings { get; } = [];

    public static async Task<RecordedCluster> StartAsync(string suite = "trixie", params string[] flags)
    {
        var cluster = new RecordedCluster(suite);
        var peer = $"http://127.0.0.1:{Ports.Free()}";
        cluster.Etcd = await RealEtcd.StartAsync(suite, cluster.At("etcd"), cluster._certificates, peer, flags);
        await cluster.Etcd.WriteAsync(RealEtcd.Put("/registry/first", [1]));
        using var pool = new EtcdClientPool(cluster._certificates.Client);
        var id = MemberId.ToText((await pool.At(cluster.Etcd.Url).StatusAsync(Cancellation)).ClusterId);
        Directory.CreateDirectory(Path.GetDirectoryName(cluster._node.Paths.MembershipFile)!);
        MemberIdentity.First("cp1", peer, epoch: 1, "token").Save(cluster._node.Paths.MembershipFile);
        cluster._history = new EtcdLineage(cluster.Signers.ClusterId, id, 1);
        return cluster;
    }

    public string At(string name) => Path.Combine(_node.Paths.Root, name);

    /// <summary>Makes a bundle as an agent does.</summary>
    /// <param name="others">Further directories.</param>
    public async Task<IReadOnlyList<(BundleMetadata? Record, string? Failure)>> BundleAsync(bool compress = false, params string[] others)
    {
        using var pool = new EtcdClientPool(_certificates.Client);
        var deliveries = others.Prepend(Place).Select(place => new BundleDelivery(new BackupDestination { Directory = place })).ToList();
        await BundleDelivery.EachAsync(
            deliveries,
            one => one.OpenAsync(new FakeKubernetes(), _ => true, TimeProvider.System, Cancellation),
            Cancellation
        );
        await new NodeBackupRunner(_node.Paths, NodeIdentity.TryLoad(_node.Paths)!, pool, TimeProvider.System, "0.2.0").MakeAsync(
            deliveries,
            new BackupSpec { Recipients = [_identity.Recipient.ToString()], Compress = compress },
            [Etcd.Url],
            TimeProvider.System.GetUtcNow(),
            Cancellation
        );
        Interlocked.Increment(ref _bundles);
        return deliveries.ConvertAll(one => (one.Record, one.Failure));
    }

    /// <summary>Creates the writer of a node. Writers with the same name share a spool, as an agent does with its successor.</summary>
    public SegmentWriter Writer(string node, long spoolBytes = 64 << 20, TimeProvider? time = null, AgeRecipient? recipient = null)
    {
        _writers.Add(
            new SegmentWriter(
                new SegmentWriterOptions
                {
                    History = _history,
                    Node = node,
                    Interval = TimeSpan.FromMilliseconds(15),
                    LeftOut = ContinuousBackup.LeftOut(new ContinuousBackupSpec()),
                    Recipients = [recipient ?? _identity.Recipient],
                    SpoolDirectory = At($"spool-{node}"),
                    SpoolBytes = spoolBytes,
                    Credentials = _certificates.Client,
                    Endpoints = () => [Etcd.Url],
                    Signers = () => Signers,
                    OpenStore = _ => Task.FromResult(new BundleStore(new DirectoryDestination(Place))),
                    BundleChangeToken = () => $"{_bundles}",
                    DiskSpaceProblem = directory => directory == Place ? Outage : null,
                    Warn = Warnings.Enqueue,
                    Time = time ?? TimeProvider.System,
                }
            )
        );
        return _writers[^1];
    }

    public async Task StopAsync(SegmentWriter writer)
    {
        _writers.Remove(writer);
        await writer.DisposeAsync();
    }

    public static Task RunUntilAsync(SegmentWriter writer, string what, Func<SegmentWriterState, bool> holds) =>
        Eventually.TrueAsync(what, TimeSpan.FromMinutes(2), async () =>
        {
            await writer.RoundAsync(Cancellation);
            return holds(writer.State);
        });

    /// <summary>Makes one more write, and runs a writer until it has stored it.</summary>
    public async Task<long> StoreAsync(SegmentWriter writer)
    {
        var revision = await Etcd.WriteAsync(RealEtcd.Put("/registry/mark", [1]));
        await RunUntilAsync(writer, $"revision {revision} is stored", state => state.Head?.Last >= revision);
        return revision;
    }

    public Task<OpenedBundle> OpenAsync(object at) => StoredChain.OpenAsync(Place, $"{at}", At("key"));

    /// <summary>Restores a moment as `cpctl restore` does, and reads all keys from a second real etcd.</summary>
    public async Task<IReadOnlyList<KeyValue>> RestoreAsync(object at, params string[] flags)
    {
        var (data, peer) = (At($"restored-{Guid.NewGuid():N}"), $"http://127.0.0.1:{Ports.Free()}");
        using (var bundle = await OpenAsync(at))
        {
            RestoredDirBuilder.Build(
                bundle.Snapshot,
                data,
                new RestoredMember("cp1", peer, "again"),
                new RevisionBump(RestoredDirBuilder.Bump),
                (_, _) => RestoreKeyAction.Keep,
                Cancellation
            );
        }

        await using var restored = await RealEtcd.StartAsync(_suite, data, _certificates, peer, flags);
        return (await restored.AllAsync()).Pairs;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var writer in _writers)
            await writer.DisposeAsync();
        await Etcd.DisposeAsync();
        _node.Dispose();
    }
}

using Cpctl.Agent;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Agents;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Status;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Recovery.Tests.Agents;

/// <summary>The node cp3 copies from cp1 and cp2, whose backup directories are folders named after their addresses.</summary>
[Trait("Category", "Unit")]
public sealed class BundleReplicationTests : IDisposable
{
    private static readonly SignerSet Signers = SampleCluster.NewSigners();

    private readonly TemporaryNode _node = new();
    private readonly FakeKubernetes _api = new();
    private readonly FakeTimeProvider _time = new(StoredBundles.Midnight);
    private readonly List<string> _transfers = [];
    private readonly FailureTracker _failures;
    private readonly ControlPlane _cluster;
    private readonly BundleReplication _sut;
    private long _free = long.MaxValue;
    private bool _isShare;
    private string? _hanging;

    public BundleReplicationTests()
    {
        Signers.Save(_node.Paths);
        _failures = new FailureTracker(_time);
        _cluster = new ControlPlane
        {
            Spec = new() { Backup = new() { Destination = new() { Directory = Own } } },
            Status = new() { Etcd = new() { Members = [Member(1), Member(2), Member(3)] } },
        };
        var context = new AgentControllerContext(_api, new("cp3", "10.0.0.3", NodeRole.ControlPlane, Guid.Empty, "10.0.0.9:6443"), () =>
            _cluster
        );
        var download = new BundleDownload(ReadAsync, _node.Paths, _ => new FileSystemSpace("disk", _free), _time);
        _sut = new(
            context,
            _ => true,
            directory => _isShare || HostMountDetector.IsShare(directory),
            download,
            new NodeBackupPruner(context, _node.Paths, NullLogger.Instance),
            NullLogger.Instance
        );

        static EtcdMemberStatus Member(int number) =>
            new()
            {
                Name = $"cp{number}",
                Healthy = true,
                ClientURLs = [$"https://10.0.0.{number}:2379"],
            };
    }

    private string Own => _node.Paths.At("srv/backups");

    private string[] Stored => Directory.Exists(Own) ? [.. Directory.GetFiles(Own).Select(path => Path.GetFileName(path)).Order()] : [];

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Run_ANodeThatWasAway_GetsEveryBundleNewestFirstWithItsSignedRecord()
    {
        var (older, newer) = (await MakeAsync(1, "cp1"), await MakeAsync(2, "cp2"));

        await SettleAsync();

        Assert.Equal([$"cp2 {newer}", $"cp1 {older}"], _transfers);
        using var store = new BundleStore(new DirectoryDestination(Own));
        Assert.Equal([true, true], (await store.ListAsync(Cancellation)).Select(bundle => bundle.IsVerified && bundle.IsSignedBy(Signers)));
        Assert.Equal(("cp1 cp3", "cp2 cp3"), (Holders(1), Holders(2)));
        Assert.Empty(Reported());
    }

    [Theory]
    [InlineData("")]
    [InlineData(BundleMetadata.Suffix)]
    public async Task Run_TheOnlyCopyIsDamaged_StoresNothingAndSaysSoUntilAnotherNodeHasIt(string suffix)
    {
        var file = await MakeAsync(1, "cp1");
        await File.WriteAllTextAsync(Path.Combine(FolderOf("cp1"), file + suffix), "bundle of hour X", Cancellation);

        await SettleAsync();
        await SettleAsync();

        Assert.Equal((0, "cp1"), (Stored.Length, Holders(1)));
        Assert.InRange(_transfers.Count, 0, 1);
        Assert.StartsWith($"{file} can't be copied from cp1: its ", Assert.Single(Reported()), StringComparison.Ordinal);

        await MakeAsync(1, "cp1", "cp2");
        await SettleAsync();

        Assert.Equal((2, "cp1 cp2 cp3"), (Stored.Length, Holders(1)));
        Assert.Empty(Reported());
    }

    [Fact]
    public async Task Run_ANodeStopsSending_CopiesFromTheNext()
    {
        var file = await MakeAsync(1, "cp1", "cp2");
        _hanging = "cp1";

        await SettleAsync();

        Assert.Equal([$"cp2 {file}"], _transfers);
    }

    [Fact]
    public async Task Run_TheCopyWouldUseEtcdsReserve_IsNotMade()
    {
        await MakeAsync(1, "cp1");
        _free = FileSystemSpace.ReserveForEtcd + 1;

        await SettleAsync();

        Assert.Equal((0, "cp1"), (Stored.Length, Holders(1)));
        Assert.Contains("500 MB must stay free for etcd", Assert.Single(Reported()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, BackupPhases.Pruned)]
    [InlineData(true, BackupPhases.Succeeded)]
    public async Task Run_MoreBundlesThanTheRetentionKeeps_DeletesTheOldOneAndDoesNotCopyItAgain(bool isContinuous, string phase)
    {
        _cluster.Spec.Backup!.Retention = StoredBundles.KeepOnlyTheLast;
        _cluster.Spec.Backup.Continuous = isContinuous ? new() : null;
        await MakeAsync(1, "cp1");
        await SettleAsync();
        var newer = await MakeAsync(2, "cp1");

        await SettleAsync();

        Assert.Equal([newer, newer + BundleMetadata.Suffix], Stored);
        Assert.Equal((2, phase), (_transfers.Count, Status(1).Phase));
    }

    [Theory]
    [InlineData(false, BackupStorageKinds.Disk)]
    [InlineData(true, BackupStorageKinds.Share)]
    public async Task Run_TheDirectoryIsShared_CopiesNothing(bool isNetwork, string storage)
    {
        await MakeAsync(1, "cp1");
        Directory.CreateDirectory(Path.GetDirectoryName(Own)!);
        Directory.CreateSymbolicLink(Own, FolderOf("cp1"));
        _isShare = isNetwork;

        await SettleAsync();

        Assert.Equal((0, storage), (_transfers.Count, Status(1).Holders!["cp3"]));
    }

    [Fact]
    public async Task Run_AFileOfTheSameNameAndSizeIsHere_DoesNotCountAndIsReplaced()
    {
        var file = await MakeAsync(1, "cp1");
        TemporaryNode.Write(Path.Combine(Own, file), "bundle of hour X");
        File.Copy(Path.Combine(FolderOf("cp1"), file + BundleMetadata.Suffix), Path.Combine(Own, file + BundleMetadata.Suffix));

        await SettleAsync();

        Assert.Equal(("bundle of hour 1", 1), (await File.ReadAllTextAsync(Path.Combine(Own, file), Cancellation), _transfers.Count));
    }

    [Fact]
    public async Task Run_TheCopyIsDeletedWhileThePortIsClosed_NoLongerCounts()
    {
        await MakeAsync(1, "cp1");
        await SettleAsync();
        Directory.Delete(Own, recursive: true);
        _cluster.Spec.Metrics.Enabled = false;

        await SettleAsync();

        Assert.Equal(("cp1", 1), (Holders(1), _transfers.Count));
    }

    [Fact]
    public async Task Run_TheMakerIsOfAnEarlierRelease_IsNotAsked()
    {
        await MakeAsync(1, "cp1");
        await BackupStatusPatch.WriteAsync(_api, "b1", BackupStatusPatch.Holder("cp1", null), seen: null, Cancellation);

        await SettleAsync();

        Assert.Empty(_transfers.Concat(Reported()));
    }

    private string FolderOf(string node) => _node.Paths.At($"10.0.0.{node[2..]}");

    private EtcdBackupStatus Status(int hour) => _api.Get(ResourceTypes.EtcdBackups, null, $"b{hour}").Status!;

    private string Holders(int hour) => string.Join(' ', Status(hour).Holders!.Keys.Order());

    private IEnumerable<string> Reported()
    {
        _time.Advance(FailureTracker.ReportAfter);
        return _failures.Lasting.Where(failure => failure.IsNotice).Select(failure => failure.Error);
    }

    /// <summary>Runs rounds until one copies nothing.</summary>
    private async Task SettleAsync()
    {
        FailureTracker.Current = _failures;
        for (var round = 0; ; round++)
        {
            Assert.InRange(round, 0, 10);
            var result = await _sut.RunAsync(await _api.ListAllAsync(ResourceTypes.EtcdBackups, null, null, Cancellation), Cancellation);
            if (result.RequeueAfter > TimeSpan.FromSeconds(1))
                return;
        }
    }

    private async Task ReadAsync(string address, string name, Func<Stream, Task> read, CancellationToken cancellationToken)
    {
        var node = $"cp{address[^1]}";
        if (node == _hanging)
            _time.Advance(TimeSpan.FromMinutes(1));
        cancellationToken.ThrowIfCancellationRequested();
        if (!name.EndsWith(BundleMetadata.Suffix, StringComparison.Ordinal))
            _transfers.Add($"{node} {name}");
        await using var content = File.OpenRead(Path.Combine(FolderOf(node), name));
        await read(content);
    }

    /// <summary>Stores a bundle that cp1 has made on the last of the holders, and writes its EtcdBackup.</summary>
    private async Task<string> MakeAsync(int hour, params string[] holders)
    {
        var manifest = StoredBundles.Manifest(Signers.ClusterId, hour, "cp1", "aa", epoch: 1);
        var made = TemporaryNode.Write(_node.Paths.At("made"), $"bundle of hour {hour}");
        var name = BundleMetadata.NameOf(manifest.CreatedAt, "cp1", encrypted: true);
        using var store = new BundleStore(new DirectoryDestination(FolderOf(holders[^1])));
        var record = await store.AddAsync(made, name, manifest, encrypted: true, Signers, _time, Cancellation);
        var status = new EtcdBackupStatus
        {
            Node = "cp1",
            StartedAt = manifest.CreatedAt,
            Holders = holders.ToDictionary(node => node, _ => BackupStorageKinds.Disk),
        };
        _api.Put(ResourceTypes.EtcdBackups, SampleCluster.Backup($"b{hour}", status));
        await BackupStatusPatch.WriteAsync(
            _api,
            $"b{hour}",
            BackupStatusPatch.Verified(record, Own, isDrilled: false),
            seen: null,
            Cancellation
        );
        return name;
    }
}

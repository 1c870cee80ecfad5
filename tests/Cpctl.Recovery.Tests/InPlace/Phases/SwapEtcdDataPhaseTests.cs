using Cpctl.Api.Contract;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Restoration;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;
using Cpctl.NodeLocal.Tests.Phases;
using Cpctl.Recovery.InPlace;
using Cpctl.Recovery.InPlace.Phases;
using Cpctl.Recovery.Quorum;

namespace Cpctl.Recovery.Tests.InPlace.Phases;

[Trait("Category", "Unit")]
public sealed class SwapEtcdDataPhaseTests : IDisposable
{
    private readonly TemporaryNode _node = new();
    private readonly PhaseJournal _journal;
    private readonly RecoveryContext _recovery;

    public SwapEtcdDataPhaseTests()
    {
        var node = new NodeIdentity("cp1", "10.0.0.1", NodeRole.ControlPlane, Guid.NewGuid(), "10.0.0.1:6443");
        _journal = new PhaseJournal(_node.Paths.RecoveryJournal, TimeProvider.System);
        _recovery = new RecoveryContext("new", node, _journal, _node.Paths, new FakeHost(), new FakeCri(), TimeProvider.System);
        new InPlaceRestoreRecord("backup", "new", 5, [], "built", DateTimeOffset.UnixEpoch).Save(_node.Paths);
        Data(_node.Paths.EtcdDataDirectory, new RestoredMember("cp1", "https://10.0.0.1:2380", "old"));
        TemporaryNode.Write(Path.Combine(_node.Paths.EtcdDataDirectory, DataDirectoryOwner.FileName), "{}");
        Data(_recovery.Files.Building, _recovery.Member);
        MemberIdentity.First("cp1", "https://10.0.0.1:2380", 4, "old").Save(_node.Paths.MembershipFile);
    }

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private DataDirectoryValidator Present => new(_node.Paths.EtcdDataDirectory);

    public void Dispose()
    {
        _journal.Dispose();
        _node.Dispose();
    }

    [Theory]
    [InlineData(0)] // not killed
    [InlineData(1)] // the old data is being moved
    [InlineData(2)] // the new data is in its place
    [InlineData(3)] // the old data is archived
    public async Task Run_KilledAnywhere_EndsWithTheNewDataAndTheOldArchivedWhole(int done)
    {
        var (data, leaving) = (Path.Combine(_node.Paths.EtcdDataDirectory, "member"), _recovery.Files.Leaving);
        if (done > 0)
        {
            Directory.CreateDirectory(leaving);
            Directory.Move(data, Path.Combine(leaving, "member"));
        }

        if (done > 1)
        {
            File.Move(
                Path.Combine(_node.Paths.EtcdDataDirectory, DataDirectoryOwner.FileName),
                Path.Combine(leaving, DataDirectoryOwner.FileName)
            );
            Directory.Move(Path.Combine(_recovery.Files.Building, "member"), data);
        }

        if (done > 2)
            _recovery.Archive.Move(leaving, "etcd");

        await RunAsync();
        await RunAsync();

        Assert.Equal(_recovery.Member.ClusterId, WalMetadata.TryRead(_node.Paths.EtcdDataDirectory)?.ClusterId);
        Assert.Null(Present.Check(MemberIdentity.Load(_node.Paths.MembershipFile)));
        Assert.Equal(5, MemberIdentity.Load(_node.Paths.MembershipFile).Epoch);
        var archived = Assert.Single(Directory.GetDirectories(_node.Paths.ArchiveDirectory), path =>
            path.EndsWith("-etcd", StringComparison.Ordinal)
        );
        Assert.Equal(new RestoredMember("cp1", "https://10.0.0.1:2380", "old").ClusterId, WalMetadata.TryRead(archived)?.ClusterId);
        Assert.True(File.Exists(Path.Combine(archived, DataDirectoryOwner.FileName)));
        Assert.False(Directory.Exists(leaving));
        Assert.False(Directory.Exists(_recovery.Files.Building));
    }

    [Fact]
    public async Task Abort_BeforeTheSwap_TheNodeHasWhatItHad()
    {
        await new InPlaceRestoreAbort(_recovery).RunAsync(Silent, Cancellation);

        Assert.Null(InPlaceRestoreRecord.TryLoad(_node.Paths));
        Assert.True(Present.HasLog);
        Assert.False(Directory.Exists(_recovery.Files.Building));
    }

    [Fact]
    public async Task Abort_AfterTheSwap_Refused()
    {
        await RunAsync();

        Assert.Equal(
            ExitCode.Refused,
            (await Assert.ThrowsAsync<CpctlException>(() => new InPlaceRestoreAbort(_recovery).RunAsync(Silent, Cancellation))).Code
        );
    }

    private static SilentProgress Silent => new();

    private Task RunAsync() => new SwapEtcdDataPhase(_recovery, epoch: 5).RunAsync(Silent, Cancellation);

    private static void Data(string directory, RestoredMember member)
    {
        var database = Path.Combine(AppContext.BaseDirectory, "Data", "snapshot.db");
        using var source = new FileByteSource(database);
        Directory.CreateDirectory(directory);
        RestoredDirBuilder.Build(
            source,
            Path.Combine(directory, "x"),
            member,
            new RevisionBump(1),
            (_, _) => RestoreKeyAction.Keep,
            Cancellation
        );
        Directory.Move(Path.Combine(directory, "x", "member"), Path.Combine(directory, "member"));
        Directory.Delete(Path.Combine(directory, "x"));
    }
}

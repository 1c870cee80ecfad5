using Cpctl.Api.Contract;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Launch;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Phases;
using Cpctl.Recovery.InPlace;
using Cpctl.Recovery.InPlace.Phases;
using Cpctl.Recovery.Quorum;
using Cpctl.Recovery.Tests.Quorum;

namespace Cpctl.Recovery.Tests.InPlace.Phases;

[Trait("Category", "Unit")]
public sealed class SwapEtcdDataPhaseTests : IDisposable
{
    private readonly RecoveryNode _node = new("10.0.0.1");
    private readonly RecoveryContext _recovery;

    public SwapEtcdDataPhaseTests()
    {
        _recovery = _node.Recovery;
        Directory.Delete(_node.Paths.ManifestsDirectory, recursive: true); // an earlier phase has stopped the components
        new InPlaceRestoreRecord("backup", "new", 5, [], "built", DateTimeOffset.UnixEpoch).Save(_node.Paths);
        TemporaryNode.Write(Path.Combine(_node.Paths.EtcdDataDirectory, DataDirectoryOwner.FileName), "{}");
        _node.WriteData(_recovery.Files.Building, _recovery.Member);
    }

    private DataDirectoryValidator Present => new(_node.Paths.EtcdDataDirectory);

    public void Dispose() => _node.Dispose();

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
        Assert.Equal(_node.Old.ClusterId, WalMetadata.TryRead(archived)?.ClusterId);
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
}

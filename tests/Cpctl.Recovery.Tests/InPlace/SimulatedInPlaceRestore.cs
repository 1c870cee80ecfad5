using Cpctl.Etcd.Database;
using Cpctl.Etcd.Launch;
using Cpctl.NodeLocal.Phases;
using Cpctl.Recovery.InPlace;
using Cpctl.Recovery.InPlace.Phases;
using Cpctl.Recovery.Quorum;
using Cpctl.Recovery.Quorum.Phases;
using Cpctl.Recovery.Tests.Quorum;

namespace Cpctl.Recovery.Tests.InPlace;

/// <summary>
/// A node's disk under restores in place: the phases are the real ones, but for building from a bundle and for asking etcd's members.
/// </summary>
internal sealed class SimulatedInPlaceRestore : IDisposable
{
    private readonly RecoveryNode _node = new("10.0.0.1", inMemory: true);
    private readonly RecoveryContext _recovery;

    public SimulatedInPlaceRestore()
    {
        _recovery = _node.Recovery;
        new DataDirectoryValidator(_node.Paths.EtcdDataDirectory).Stamp(MemberIdentity.Load(_node.Paths.MembershipFile));
    }

    public bool IsBegun => InPlaceRestoreRecord.TryLoad(_node.Paths) is not null;

    public bool HasOldData => _node.HasOldData;

    private bool HasNewData => ClusterIn(_node.Paths.EtcdDataDirectory) == _recovery.Member.ClusterId;

    private bool EtcdStarts => File.Exists(_node.Paths.Manifest("etcd-r1"));

    /// <summary>Runs the phases of an in-place restore as the command's handler does.</summary>
    public async Task RestoreAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        if (HasNewData && !IsBegun)
            return; // already finished; a new restore would have another token
        if (AbortMarker.Objection(_recovery.Files, "the restore in place", "--abort") is { } givenUp)
            throw givenUp;
        progress.Begin(InPlacePhaseNames.Data);
        if (!IsBegun)
        {
            if (Directory.Exists(_recovery.Files.Building))
                Directory.Delete(_recovery.Files.Building, recursive: true);
            _node.WriteData(_recovery.Files.Building, _recovery.Member);
            progress.Report("built");
            new InPlaceRestoreRecord("backup", "new", 5, [], "built", DateTimeOffset.UnixEpoch).Save(_node.Paths);
        }

        RestoredDataCheck.Require(_recovery);
        progress.Begin(InPlacePhaseNames.Fence);
        if (!_recovery.Files.IsRebuilt && !Directory.Exists(_recovery.Files.Leaving) && !HasNewData)
        {
            await new ComponentStopper(_recovery).RunAsync([.. StoppedManifests.Order.Take(2)], progress, cancellationToken);
            progress.Report("fenced");
            await new ComponentStopper(_recovery).RunAsync(StoppedManifests.Order, progress, cancellationToken);
        }

        progress.Begin(InPlacePhaseNames.Swap);
        await new SwapEtcdDataPhase(_recovery, epoch: 5).RunAsync(progress, cancellationToken);
        progress.Begin(InPlacePhaseNames.Objects);
        new StoppedManifests(_node.Paths, _recovery.Files).PutBack();
        progress.Report("serves");
        await new RecoveryCleanupPhase(_recovery).RunAsync(progress, cancellationToken);
    }

    public async Task AbortAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        if (IsBegun)
            await new InPlaceRestoreAbort(_recovery).RunAsync(progress, cancellationToken);
    }

    public void LoseBuilt() => Directory.Delete(_recovery.Files.Building, recursive: true);

    /// <summary>Asserts the invariants that hold at any time, such as that the old data still exists.</summary>
    public void Check()
    {
        var archived = Directory.Exists(_node.Paths.ArchiveDirectory) ? Directory.GetDirectories(_node.Paths.ArchiveDirectory) : [];
        Assert.True(
            HasOldData || archived.Prepend(_recovery.Files.Leaving).Any(path => ClusterIn(path) == _node.Old.ClusterId),
            "the data of before is nowhere"
        );
        if (EtcdStarts)
            Assert.True(HasOldData || HasNewData, "etcd starts on no data");
        if (EtcdStarts)
            Assert.Null(new DataDirectoryValidator(_node.Paths.EtcdDataDirectory).Check(MemberIdentity.Load(_node.Paths.MembershipFile)));
    }

    /// <summary>Asserts the state after a restore or its abort has finished.</summary>
    public void CheckDone()
    {
        Assert.False(IsBegun);
        Assert.Equal(StoppedManifests.Order.Count, Directory.GetFiles(_node.Paths.ManifestsDirectory).Length);
        Assert.True(HasOldData || HasNewData);
        Assert.False(Directory.Exists(_recovery.Files.Leaving));
        Assert.Equal(HasNewData ? 5 : 4, MemberIdentity.Load(_node.Paths.MembershipFile).Epoch);
    }

    public void Dispose() => _node.Dispose();

    private static ulong? ClusterIn(string directory) => WalMetadata.TryRead(directory)?.ClusterId;
}

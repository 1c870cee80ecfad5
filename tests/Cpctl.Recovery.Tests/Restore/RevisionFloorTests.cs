using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Restoration;
using Cpctl.NodeLocal.Tests.Phases;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.InPlace;
using Cpctl.Recovery.InPlace.Phases;
using Cpctl.Recovery.Quorum;
using Cpctl.Recovery.Quorum.Phases;
using Cpctl.Recovery.Restore;
using Cpctl.Recovery.Tests.Bundles;
using Cpctl.Recovery.Tests.PointsInTime;
using Cpctl.Recovery.Tests.Quorum;
using Cpctl.Releases;

namespace Cpctl.Recovery.Tests.Restore;

/// <summary>A new history begins above all that the destinations know.</summary>
[Trait("Category", "Unit")]
public sealed class RevisionFloorTests : IDisposable
{
    private const long Highest = 4_000_000_321;

    private static readonly RestoredMember Member = new("new", "https://192.0.2.1:2380", "token");

    private readonly ReleaseFixture _release = new("7a5a774f");
    private readonly List<string> _warnings = [];

    private string Place => _release.Paths.At("backups");

    public void Dispose() => _release.Dispose();

    [Fact]
    public async Task Read_SegmentsWithAndWithoutABundle_CountIfTheClusterSignedThem()
    {
        using var chain = await StoredChain.CreateAsync();
        using var data = new FileByteSource(SampleBundle.Snapshot);
        chain.AddSegment(chain.HistoryOf(3, "aa"), StoredChain.Start);
        var stranger = SampleCluster.NewSigners();
        var forged = chain.AddSegment(chain.HistoryOf(long.MaxValue, "bb"), StoredChain.Start, stranger);

        var floor = await new RevisionFloorReader([chain.Signers], data, TimeProvider.System, _warnings.Add).ReadAsync(
            new(1, 8),
            [SpecOf("/nonexistent"), SpecOf(chain.Place)],
            Cancellation
        );

        Assert.Equal(new RevisionFloor(3, 14), floor);
        Assert.EndsWith($"{forged.Name} (it is not signed by the cluster's CA)", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Read_ABundleIsNamed_SeesItsDirectoryAndTheSpecsDestination(bool isInTheStore)
    {
        using var backup = await OpenAsync();
        var stored = await StoreLaterHistoryAsync(backup);

        var floor = await ReadFloorAsync(isInTheStore ? stored : _release.Bundle, backup, isInTheStore ? null : SpecOf(Place));

        Assert.Equal(new RevisionFloor(9, Highest), floor);
        Assert.Empty(_warnings);
    }

    [Fact]
    public async Task Read_ABucketHasNoCredentials_WarnsAndGoesOn()
    {
        using var backup = await OpenAsync();
        var s3 = new S3Settings
        {
            Endpoint = "https://store.invalid",
            Bucket = "blue",
            CredentialsSecret = new() { Name = "gone" },
        };

        var floor = await ReadFloorAsync(_release.Bundle, backup, new() { Destination = new() { S3 = s3 } });

        Assert.Equal(new RevisionFloor(1, backup.Bundle.Revision), floor);
        Assert.Matches("may not be above those at s3://blue: .*no Secret cpctl-system/gone", Assert.Single(_warnings));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(Highest)]
    public async Task Build_OnABareMachineAndInPlace_BeginsAboveTheBackupAndTheFloor(long highest)
    {
        using var backup = await OpenAsync();
        var (bare, inPlace) = (_release.Paths.At("bare"), _release.Paths.At("in-place"));

        backup.Build(new("192.0.2.1:6443", "cpctl:test", 1, 2) { HighestEtcdRevision = highest }, bare, Member, Cancellation);
        var bump = BuildEtcdDataPhase.BumpAbove(highest);
        RestoredDirBuilder.Build(backup.Bundle.Snapshot, inPlace, Member, bump, InPlaceKeyFilter.Edit, Cancellation);

        var expected = Math.Max(highest, backup.Bundle.Revision) + RestoredDirBuilder.Bump;
        Assert.Equal((expected, expected), (RevisionOf(bare), RevisionOf(inPlace)));
    }

    [Fact]
    public async Task QuorumRecovery_TheDestinationHasALaterHistory_BeginsAboveIt()
    {
        using var backup = await OpenAsync();
        using var node = new RecoveryNode();
        await StoreLaterHistoryAsync(backup);
        node.Replayed();
        Directory.Delete(node.Recovery.Files.Copy, recursive: true);
        var patch = $$"""{"backup": {"destination": {"directory": "{{Place}}"} } }""";
        backup.Build(new("192.0.2.1:6443", "cpctl:test", 1, 4) { Patch = patch }, node.Recovery.Files.Copy, node.Old, Cancellation);
        backup.SaveSigners(node.Paths);

        await SavedEtcdRevisionFloor.SaveAsync(node.Recovery, _warnings.Add, Cancellation);
        await new ReplaceEtcdDataPhase(node.Recovery, knownEpoch: 4, _ => Task.CompletedTask).RunAsync(new SilentProgress(), Cancellation);

        Assert.Equal(10, MemberIdentity.TryLoad(node.Paths.MembershipFile)!.Epoch);
        Assert.Equal(Highest + RestoredDirBuilder.Bump, RevisionOf(node.Paths.EtcdDataDirectory));
    }

    private static BackupSpec SpecOf(string directory) => new() { Destination = new() { Directory = directory } };

    private static long RevisionOf(string directory)
    {
        using var database = new FileByteSource(new DataDirectoryValidator(directory).Database);
        return SnapshotFileInspector.ReadDatabase(database, Cancellation).LastRevision;
    }

    private Task<OpenedBackup> OpenAsync() => OpenedBackup.OpenAsync(StoredChain.Access, new(_release.Bundle, null, []), Cancellation);

    private Task<RevisionFloor> ReadFloorAsync(string location, OpenedBackup backup, BackupSpec? spec) =>
        RevisionFloorReader.ReadAsync(StoredChain.Access, location, backup, spec, null, _warnings.Add, Cancellation);

    private async Task<string> StoreLaterHistoryAsync(OpenedBackup backup)
    {
        var made = backup.Bundle.Report.Manifest;
        made = made with { Cluster = made.Cluster with { Epoch = 9 }, Snapshot = made.Snapshot with { Revision = Highest } };
        using var store = new BundleStore(new DirectoryDestination(Place));
        var record = await store.AddAsync(
            _release.Bundle,
            "cpctl-later.tar",
            made,
            encrypted: false,
            backup.Bundle.Signers,
            TimeProvider.System,
            Cancellation
        );
        return Path.Combine(Place, record.File);
    }
}

using System.Text;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Restoration;
using Cpctl.Etcd.Tests.Database;

namespace Cpctl.Etcd.Tests.Restoration;

[Trait("Category", "Unit")]
public sealed class RestoredDirBuilderTests : IDisposable
{
    private static readonly RestoredMember Member = new("bootstrap", "https://10.0.0.9:12380", "token");
    private static readonly KeyEditor KeepAll = (_, _) => RestoreKeyAction.Keep;
    private readonly DirectoryInfo _directory = TemporaryFolder.Create();

    private string Target => Path.Combine(_directory.FullName, "data");

    [Fact]
    public void Build_Snapshot_PresentKeysStayAndRevisionGoesUp()
    {
        var source = new SampleDatabase { CompactRevision = 4 };
        source.Put("/registry/a", 5, "one");
        source.Put("/registry/b", 6, "two");
        source.Put("/registry/a", 7, "three");
        source.Delete("/registry/b", 8);
        source.Put("/registry/c", 9, "four");

        var content = Build(source, KeepAll);

        Assert.Equal(new RestoredDbSummary(9, 1009, 2, 0, 0, 0), content);
        var report = Inspect();
        Assert.Equal((2, 1009L), (report.Keys, report.CompactRevision));
        Assert.Equal(["three", "four"], Values("/registry/a", "/registry/c"));
    }

    [Fact]
    public void Build_IndexedSnapshotThatWasReadBefore_TheSameOfTheFirstPass()
    {
        var source = new SampleDatabase();
        source.Put("/registry/a", 5, "one");
        source.Put("/registry/b", 6, "two");
        source.Put("/registry/a", 7, "three");
        source.Delete("/registry/b", 8);
        var snapshot = new IndexedSnapshot(new MemoryBytes(source.Build()));
        SnapshotKeyReader.Visit(snapshot, (_, _) => { }, Cancellation);
        var first = snapshot.Present;

        var content = Build(snapshot, KeepAll);

        Assert.NotNull(first);
        Assert.Same(first, snapshot.Present);
        Assert.Equal(new RestoredDbSummary(8, 1008, 1, 0, 0, 0), content);
        Assert.Equal(["three"], Values("/registry/a"));
    }

    [Fact]
    public void Build_KeysRenewed_EachIsAWriteOfTheNewRevision()
    {
        var source = new SampleDatabase();
        source.Put("/registry/a", 5, "one");
        source.Put("/registry/b", 6, "two");
        source.Put("/registry/a", 7, "three");

        var content = RestoredDirBuilder.Build(
            new MemoryBytes(source.Build()),
            Target,
            Member,
            new RevisionBump(1000, RenewsKeys: true),
            (key, _) => key.EndsWith("b"u8) ? RestoreKeyAction.Replace([.. "changed"u8]) : RestoreKeyAction.Keep,
            Cancellation
        );

        Assert.Equal(new RestoredDbSummary(7, 1007, 2, 0, 0, 1), content);
        Assert.Equal(1007, Inspect().Revision);
        Assert.Equal(["changed", "three"], Values("/registry/b", "/registry/a"));
    }

    [Fact]
    public void Build_EverythingDeletedAfterTheLastWrite_RevisionIsThatOfTheCompaction()
    {
        var content = Build(new SampleDatabase { CompactRevision = 77 }, KeepAll);

        Assert.Equal((77, 1077), (content.OldRevision, content.Revision));
    }

    [Fact]
    public void Build_LeasesAlarmsAndMembers_AreGone()
    {
        var source = new SampleDatabase();
        source.Put("/registry/events/default/x", 5, "event", lease: 12);
        source.Put("/registry/pods/default/x", 6, "pod");

        var content = Build(source, KeepAll);

        Assert.Equal((1, 1), (content.Keys, content.LeasedKeys));
        var report = Inspect();
        Assert.Equal(
            [("alarm", 0L), ("cluster", 1L), ("key", 1L), ("lease", 0L), ("members", 1L), ("members_removed", 0L), ("meta", 4L)],
            report.Buckets.Select(bucket => (bucket.Name, bucket.Entries))
        );
        Assert.Equal((Member.MemberId, "bootstrap"), (report.Members[0].Id, report.Members[0].Name));
        Assert.Equal(new WalMetadata(Member.MemberId, Member.ClusterId), WalMetadata.TryRead(Target));
    }

    [Fact]
    public void Build_AuthenticationAndDowngradeEnabled_AreLeftOutAndTold()
    {
        var source = new SampleDatabase { HasModes = true };
        source.Put("/registry/pods/default/x", 6, "pod");

        var content = Build(source, KeepAll);

        Assert.Equal("authentication is enabled, a downgrade to 3.4.0 is enabled", content.LeftOut);
        Assert.Equal(
            ["authentication is enabled", "a downgrade to 3.4.0 is enabled"],
            DatabaseInspector.Run(new MemoryBytes(source.Build()), Cancellation).Modes
        );
        var report = Inspect();
        Assert.Empty(report.Modes);
        Assert.DoesNotContain(report.Buckets, bucket => bucket.Name.StartsWith("auth", StringComparison.Ordinal));
        Assert.Equal(1, report.Buckets.Single(bucket => bucket.Name == "cluster").Entries);
    }

    [Fact]
    public void Build_Edits_AreMade()
    {
        var source = new SampleDatabase();
        source.Put("/registry/a", 5, "old");
        source.Put("/registry/a", 6, "older value that is long");
        source.Put("/registry/b", 7, "b");

        var content = Build(source, (key, value) =>
            key.EndsWith("b"u8) ? RestoreKeyAction.Drop : RestoreKeyAction.Replace([.. value, .. "!"u8])
        );

        Assert.Equal((1, 1, 1), (content.Keys, content.DroppedKeys, content.ChangedKeys));
        Assert.Equal(["older value that is long!"], Values("/registry/a"));
    }

    [Fact]
    public void Build_DamagedSource_LeavesNothing()
    {
        var source = new SampleDatabase();
        source.Put("/registry/a", 5, "one");
        var bytes = source.Build();
        Array.Fill(bytes, (byte)7, SampleDatabase.PageSize * 2, 8);

        Assert.Throws<InvalidDataException>(() => Build(new MemoryBytes(bytes), KeepAll));

        Assert.Empty(_directory.EnumerateFileSystemInfos());
    }

    [Fact]
    public void Build_AKilledRunLeftItsHalf_IsMadeAnew()
    {
        Directory.CreateDirectory(Target + ".restoring/member/snap");
        File.WriteAllText(Target + ".restoring/member/snap/db", "half");
        var source = new SampleDatabase();
        source.Put("/registry/a", 5, "one");

        Assert.Equal(1, Build(source, KeepAll).Keys);

        Assert.Equal(["data"], _directory.EnumerateFileSystemInfos().Select(entry => entry.Name));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute, File.GetUnixFileMode(Target));
    }

    [Fact]
    public void Build_SomethingThereAlready_Untouched()
    {
        Directory.CreateDirectory(Target);
        File.WriteAllText(Path.Combine(Target, "data"), "other");

        Assert.Throws<IOException>(() => Build(new SampleDatabase(), KeepAll));

        Assert.Equal("other", File.ReadAllText(Path.Combine(Target, "data")));
    }

    public void Dispose() => _directory.Delete(recursive: true);

    private RestoredDbSummary Build(SampleDatabase source, KeyEditor edit) => Build(new MemoryBytes(source.Build()), edit);

    private RestoredDbSummary Build(IByteSource source, KeyEditor edit) =>
        RestoredDirBuilder.Build(source, Target, Member, new RevisionBump(1000), edit, Cancellation);

    private DatabaseReport Inspect()
    {
        using var file = new FileByteSource(Path.Combine(Target, "member/snap/db"));
        var report = DatabaseInspector.Run(file, Cancellation);
        Assert.Empty(report.Damage);
        return report;
    }

    private List<string> Values(params string[] keys)
    {
        var entries = BucketEntries.Read(Target, "key");
        Assert.Equal(keys, entries.Select(entry => Encoding.UTF8.GetString(StoredKeyValue.Parse(entry.Value).Key)));
        return [.. entries.Select(entry => Encoding.UTF8.GetString(StoredKeyValue.Parse(entry.Value).Value))];
    }
}

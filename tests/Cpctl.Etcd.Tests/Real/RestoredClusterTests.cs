using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Restoration;
using Cpctl.Etcd.Tests.Database;
using CsCheck;

namespace Cpctl.Etcd.Tests.Real;

/// <summary>A restored directory is one that real etcd starts from, serves, grows and starts from again, release by release.</summary>
[Trait("Category", "Etcd")]
public sealed class RestoredClusterTests
{
    private const string Name = "restored";

    private static readonly Gen<(int Key, int Size)[]> Histories = Gen.Select(
        Gen.Int[0, 25],
        Gen.Frequency((1, Gen.Const(-1)), (4, Gen.Int[0, 300]), (1, Gen.Int[4000, 12_000]))
    ).Array[1, 120];

    [Theory]
    [InlineData("bookworm", Traits = ["Category", "Full"])]
    [InlineData("trixie", Traits = ["Category", "Full"])]
    [InlineData("testing")]
    public async Task Build_RealSnapshot_TheSameKeysAtAHigherRevisionAndMembersJoin(string suite)
    {
        await using var cluster = await TestCluster.StartAsync(suite, "cp1");
        var control = new EtcdControl(cluster, "cp1");
        await FillAsync(cluster.Client("cp1"), control);
        var before = await control.KeysAsync();
        var snapshot = cluster.Scratch("snapshot.db");
        await control.SaveAsync(snapshot);
        var old = await cluster.Client("cp1").PutAsync("after", "the snapshot"u8.ToArray(), Cancellation);
        await cluster.Node("cp1").Process.TerminateAsync();

        var content = Restore(cluster, snapshot);
        var database = new DataDirectoryValidator(cluster.Node(Name).DataDirectory).Database;
        var told = await control.StatusAsync(database);
        var found = (await SnapshotFileInspector.InspectAsync(database, Cancellation)).Database;
        Assert.Equal(
            (content.Keys, found.TotalEntries, found.Hash),
            (found.Keys, told["totalKey"]!.GetValue<long>(), told["hash"]!.GetValue<uint>())
        );

        await StartAsync(cluster);
        var member = cluster.Client(Name);
        await ServesAsync(member, snapshot);
        var restored = new EtcdControl(cluster, Name);
        Assert.Equal(1, content.LeasedKeys);
        Assert.True(
            JsonNode.DeepEquals(
                new JsonArray([.. before.Where(pair => pair!["lease"] is null).Select(pair => pair!.DeepClone())]),
                await restored.KeysAsync()
            ),
            "the keys differ"
        );
        var status = await member.StatusAsync(Cancellation);
        Assert.True(status.Revision >= content.OldRevision + RestoredDirBuilder.Bump, $"revision {status.Revision}");
        Assert.Empty(await member.AlarmsAsync(Cancellation));
        var compacted = await Assert.ThrowsAnyAsync<Xunit.Sdk.XunitException>(() =>
            restored.ClientAsync("get", "/registry/configmaps/default/c1", $"--rev={old}")
        );
        Assert.Contains("compacted", compacted.Message, StringComparison.Ordinal);
        await WatchIsRefusedAsync(restored, old);
        foreach (var name in new[] { "cp2", "cp3" })
            await cluster.JoinAsync(name, member);

        // Again and again: what it wrote meanwhile is what it starts from.
        for (var i = 0; i < 2; i++)
        {
            var written = await member.PutAsync($"again/{i}", "1"u8.ToArray(), Cancellation);
            await cluster.RestartAsync(Name);
            Assert.True((await member.StatusAsync(Cancellation)).Revision >= written);
        }

        await AgreeAsync(cluster);
    }

    [Theory]
    [InlineData("trixie")]
    [InlineData("testing")]
    public async Task Build_RealSnapshot_LogAndMembersAreWhatEtcdsOwnToolWrites(string suite)
    {
        await using var cluster = await TestCluster.StartAsync(suite, "cp1");
        var control = new EtcdControl(cluster, "cp1");
        var snapshot = cluster.Scratch("snapshot.db");
        await control.SaveAsync(snapshot);
        var theirs = cluster.Scratch("theirs");
        await control.RestoreAsync(snapshot, theirs, Name, cluster.Node(Name).PeerUrl, First(cluster.Node(Name)).Token);

        Restore(cluster, snapshot);

        var ours = cluster.Node(Name).DataDirectory;
        var log = await File.ReadAllBytesAsync(Path.Combine(ours, "member/wal", InitialRaftFilesWriter.LogFile), Cancellation);
        Assert.Equal(await File.ReadAllBytesAsync(Path.Combine(theirs, "member/wal", InitialRaftFilesWriter.LogFile), Cancellation), log);
        Assert.Equal(Stored(theirs, "members"), Stored(ours, "members"));
        foreach (var key in new[] { "consistent_index", "term" })
        {
            Assert.Equal(
                Stored(theirs, "meta").Where(entry => entry.StartsWith(key, StringComparison.Ordinal)),
                Stored(ours, "meta").Where(entry => entry.StartsWith(key, StringComparison.Ordinal))
            );
        }

        Assert.True(JsonNode.DeepEquals(Root(theirs), Root(ours)), $"{Root(theirs)}\n{Root(ours)}");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Build_AnyHistory_TheSameKeys()
    {
        await using var cluster = await TestCluster.StartAsync("testing", "cp1");
        var (control, source) = (new EtcdControl(cluster, "cp1"), cluster.Client("cp1"));
        var histories = Histories.Seeded();
        for (var round = 0; round < 8; round++)
        {
            foreach (var (key, size) in histories.Single())
            {
                var name = string.Create(CultureInfo.InvariantCulture, $"/registry/configmaps/default/{key:00}");
                if (size < 0)
                    await source.DeleteAsync(name, Cancellation);
                else
                    await source.PutAsync(name, Encoding.UTF8.GetBytes(new string('v', size)), Cancellation);
            }

            var before = await control.KeysAsync();
            var snapshot = cluster.Scratch($"snapshot-{round}.db");
            await control.SaveAsync(snapshot);
            var name2 = $"{Name}-{round}";
            Restore(cluster, snapshot, name2);
            await StartAsync(cluster, name2);
            Assert.True(
                JsonNode.DeepEquals(before, await new EtcdControl(cluster, name2).KeysAsync()),
                $"the keys of round {round} differ"
            );
            await ServesAsync(cluster.Client(name2), snapshot);
            await cluster.Node(name2).Process.TerminateAsync();
            if (round % 3 == 1)
                await source.CompactAsync((await source.StatusAsync(Cancellation)).Revision, Cancellation);
        }
    }

    /// <summary>Asserts that the member serves the keys and the hash that were predicted from the snapshot file alone.</summary>
    private static async Task ServesAsync(EtcdMemberClient member, string snapshot)
    {
        using var file = new FileByteSource(snapshot);
        var keys = 0;
        var expected = ExpectedEtcdContent.Read(file, (_, _, _) => keys++, Cancellation);
        Assert.Equal(
            (expected.Keys, expected.Hash, expected.Keys),
            (await member.CountAsync(Cancellation), (await member.HashNowAsync(Cancellation)).Hash, keys)
        );
    }

    [Theory]
    [InlineData("bookworm", Traits = ["Category", "Full"])]
    [InlineData("trixie", Traits = ["Category", "Full"])]
    [InlineData("testing")]
    public async Task Build_KeysRenewed_EveryKeyIsOfTheNewRevisionAndTheStoreGoesOn(string suite)
    {
        await using var cluster = await TestCluster.StartAsync(suite, "cp1");
        var control = new EtcdControl(cluster, "cp1");
        await FillAsync(cluster.Client("cp1"), control);
        var snapshot = cluster.Scratch("snapshot.db");
        await control.SaveAsync(snapshot);
        var old = (await cluster.Client("cp1").StatusAsync(Cancellation)).Revision;
        await cluster.Node("cp1").Process.TerminateAsync();

        var content = Restore(cluster, snapshot, rule: new RevisionBump(RestoredDirBuilder.Bump + 5000, RenewsKeys: true));
        await StartAsync(cluster);
        var member = cluster.Client(Name);
        var all = (await member.RangeAsync("/registry/", null, 10_000, 0, Cancellation)).Values;
        Assert.Equal(content.Keys, all.Count);
        Assert.All(all, value => Assert.Equal(content.Revision, value.ModRevision));
        Assert.Equal(content.OldRevision + RestoredDirBuilder.Bump + 5000, content.Revision);
        await WatchIsRefusedAsync(new EtcdControl(cluster, Name), old);

        var written = await member.PutAsync(all[0].Key, "again"u8.ToArray(), Cancellation);
        Assert.Equal(content.Revision + 1, written);
        Assert.True(await member.DeleteAsync(all[1].Key, Cancellation));
        await member.CompactAsync((await member.StatusAsync(Cancellation)).Revision, Cancellation);
        await cluster.RestartAsync(Name);
        Assert.Equal(content.Keys - 1, (await member.RangeAsync("/registry/", null, 10_000, 0, Cancellation)).Values.Count);
        foreach (var name in new[] { "cp2", "cp3" })
            await cluster.JoinAsync(name, member);
        await AgreeAsync(cluster);
    }

    private static RestoredDbSummary Restore(TestCluster cluster, string snapshot, string name = Name, RevisionBump? rule = null) =>
        cluster.Node(name).Restore(snapshot, First(cluster.Node(name)), rule);

    // One id in sixteen begins with a zero, which etcd leaves out of the names of its stores: always one of those.
    private static RestoredMember First(TestMember node) =>
        Enumerable
            .Range(0, int.MaxValue)
            .Select(i => new RestoredMember(node.Name, node.PeerUrl, string.Create(CultureInfo.InvariantCulture, $"another-cluster-{i}")))
            .First(member => member.MemberId >> 60 == 0);

    private static async Task StartAsync(TestCluster cluster, string name = Name)
    {
        var first = First(cluster.Node(name));
        await cluster.StartRestoredAsync(first, epoch: 1);
        var status = await cluster.Client(name).StatusAsync(Cancellation);
        Assert.Equal((first.ClusterId, first.MemberId), (status.ClusterId, status.MemberId));
    }

    private static async Task FillAsync(EtcdMemberClient member, EtcdControl control)
    {
        for (var i = 0; i < 400; i++)
        {
            await member.PutAsync(
                $"/registry/configmaps/default/c{i % 150}",
                Encoding.UTF8.GetBytes(new string('x', i * 10)),
                Cancellation
            );
        }

        await member.CompactAsync(
            await member.PutAsync("/registry/secrets/default/large", new byte[900_000], Cancellation) - 20,
            Cancellation
        );
        await member.DeleteAsync("/registry/configmaps/default/c7", Cancellation);
        var lease = (await control.ClientAsync("lease", "grant", "3600")).Split(' ')[1];
        await control.ClientAsync("put", $"--lease={lease}", "/registry/masterleases/10.0.0.1", "leased");
    }

    private static async Task WatchIsRefusedAsync(EtcdControl control, long revision)
    {
        var refused = await Assert.ThrowsAnyAsync<Xunit.Sdk.XunitException>(() =>
            control.ClientAsync("watch", "/registry/", "--prefix", $"--rev={revision}")
        );
        Assert.Contains("compacted", refused.Message, StringComparison.Ordinal);
    }

    private static async Task AgreeAsync(TestCluster cluster)
    {
        var revision = await cluster.Client(Name).PutAsync("last", "1"u8.ToArray(), Cancellation);
        var expected = await cluster.Client(Name).HashAsync(revision, Cancellation);
        foreach (var name in new[] { "cp2", "cp3" })
        {
            await Eventually.TrueAsync($"{name} has everything", TimeSpan.FromSeconds(20), async () =>
                (await cluster.Client(name).StatusAsync(Cancellation)).Revision >= revision
            );
            Assert.Equal(expected, await cluster.Client(name).HashAsync(revision, Cancellation));
        }
    }

    private static JsonNode Root(string directory)
    {
        var file = File.ReadAllBytes(Path.Combine(directory, "member/snap", InitialRaftFilesWriter.SnapshotFile));
        var outer = new ProtoReader(file);
        while (outer.Next() && outer.Field != 2) { }

        var inner = new ProtoReader(outer.Bytes);
        Assert.True(inner.Next());
        return JsonNode.Parse(inner.Bytes)!["Root"]!;
    }

    private static List<string> Stored(string directory, string bucket) =>
        BucketEntries.Read(directory, bucket).ConvertAll(one => $"{Encoding.UTF8.GetString(one.Key)} {Convert.ToHexString(one.Value)}");
}

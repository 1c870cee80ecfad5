using System.Security.Cryptography;
using Cpctl.Api.Contract;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Continuous;
using Cpctl.Recovery.Segments;
using Etcdserverpb;

namespace Cpctl.Recovery.Tests.Continuous;

/// <summary>The writer against a real etcd. Numbers name faults of Gardener's etcd-backup-restore that the tests rule out.</summary>
[Trait("Category", "Etcd")]
public sealed class SegmentWriterTests
{
    /// <summary>#1045: a write was lost because a lease expired during the replay.</summary>
    [Fact]
    public async Task Key_RewrittenWithoutTheLeaseThatThenEnds_IsRestored()
    {
        await using var cluster = await RecordedCluster.StartAsync();
        await cluster.BundleAsync();
        var lease = (await cluster.Etcd.Leases.LeaseGrantAsync(new LeaseGrantRequest { TTL = 600 }, cancellationToken: Cancellation)).ID;
        await cluster.Etcd.WriteAsync(RealEtcd.Put("/registry/kept", [1], lease), RealEtcd.Put("/registry/gone", [1], lease));
        await cluster.Etcd.WriteAsync(RealEtcd.Put("/registry/kept", [2]));
        await cluster.Etcd.Leases.LeaseRevokeAsync(new LeaseRevokeRequest { ID = lease }, cancellationToken: Cancellation);

        await cluster.StoreAsync(cluster.Writer("cp1"));

        Assert.Equal((await cluster.Etcd.AllAsync()).Pairs, await cluster.RestoreAsync("latest"));
    }

    /// <summary>#1043: deltas overlapped after a change of the leader.</summary>
    [Fact]
    public async Task Writer_ReplacedWhileItsSuccessorsWrite_LeavesNoGapAndNoOverlap()
    {
        await using var cluster = await RecordedCluster.StartAsync();
        await cluster.BundleAsync();
        foreach (var node in new[] { "cp1", "cp2", "cp3", "cp1" })
        {
            var writer = cluster.Writer(node);
            await cluster.StoreAsync(writer);
            await cluster.Etcd.WriteAsync(RealEtcd.Put($"/registry/{node}", [1]));
            await cluster.StopAsync(writer);
        }

        var names = Names(cluster);
        Assert.True(names.Count >= 4);
        Assert.All(names.Zip(names.Skip(1)), pair => Assert.True(pair.Second.Follows(pair.First)));
    }

    [Fact]
    public async Task Writer_CutOffButStillStoring_ForksTheChainHarmlessly()
    {
        await using var cluster = await RecordedCluster.StartAsync();
        await cluster.BundleAsync();
        var (old, successor) = (cluster.Writer("cp1"), cluster.Writer("cp2"));
        await cluster.StoreAsync(old);
        var forked = await cluster.StoreAsync(successor);
        await cluster.StoreAsync(old);

        await cluster.StoreAsync(successor);

        Assert.Equal(2, Names(cluster).Count(name => name.After == forked - 1));
        Assert.Equal((await cluster.Etcd.AllAsync()).Pairs, await cluster.RestoreAsync("latest"));
    }

    /// <summary>#963: a transaction of 51 MB exceeded the limit of a message. etcd sends this one, a deletion, in fragments.</summary>
    [Fact]
    public async Task Transaction_Of51Megabytes_IsInOneSegment()
    {
        await using var cluster = await RecordedCluster.StartAsync();
        for (var key = 0; key < 51; key++)
            await cluster.Etcd.WriteAsync(RealEtcd.Put($"/registry/large/{key}/{new string('k', 1_000_000)}", [1]));
        var before = (await cluster.BundleAsync())[0].Record!.Revision;
        await cluster.Etcd.WriteAsync(RealEtcd.Delete("/registry/large/"));

        await cluster.StoreAsync(cluster.Writer("cp1"));

        Assert.Equal(before, Names(cluster)[0].After);
        Assert.Equal(["/registry/first"], (await cluster.RestoreAsync(before + 1)).Select(pair => pair.Key.ToStringUtf8()));
    }

    /// <summary>#636: the replay exceeded the quota.</summary>
    [Fact]
    public async Task Changes_LargerThanTheQuota_AreRestoredWithinItAndAskForABundle()
    {
        await using var cluster = await RecordedCluster.StartAsync();
        await cluster.BundleAsync();
        var writer = cluster.Writer("cp1");
        for (var write = 0; write < 24; write++)
            await cluster.Etcd.WriteAsync(RealEtcd.Put("/registry/busy", RandomNumberGenerator.GetBytes(500_000)));

        await cluster.StoreAsync(writer);

        Assert.Equal((await cluster.Etcd.AllAsync()).Pairs, await cluster.RestoreAsync("latest", "--quota-backend-bytes=4000000"));
        Assert.All(Directory.GetFiles(cluster.Segments), file =>
            Assert.InRange(new FileInfo(file).Length, 1, 4 * SegmentWriter.SegmentBytes)
        );
        Assert.Equal("the segments have outgrown their bundle", writer.State.Need);
        await cluster.BundleAsync();
        await RecordedCluster.RunUntilAsync(writer, "the request is withdrawn", state => state.Need is null);
    }

    /// <summary>#600: the revision of the watch was compacted.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public async Task Watch_Compacted_BeginsAChainThatNeedsABundle(int writesAfterTheDeletion)
    {
        await using var cluster = await RecordedCluster.StartAsync();
        await cluster.BundleAsync();
        var first = cluster.Writer("cp1");
        var stored = await cluster.StoreAsync(first);
        await cluster.StopAsync(first);
        var compacted = await cluster.Etcd.WriteAsync(RealEtcd.Delete("/registry/first"), RealEtcd.Put("/registry/second", [1]));
        for (var write = 0; write < writesAfterTheDeletion; write++)
            compacted = await cluster.Etcd.WriteAsync(RealEtcd.Put("/registry/second", [2]));
        await cluster.Etcd.CompactAsync(compacted);

        var second = cluster.Writer("cp2");
        await Etcd.Tests.Real.Eventually.TrueAsync("a new chain", TimeSpan.FromMinutes(2), async () =>
        {
            await cluster.Etcd.WriteAsync(RealEtcd.Put("/registry/second", [3]));
            await second.RoundAsync(Cancellation);
            return second.State.Head?.Last > compacted;
        });

        Assert.Equal(("no bundle precedes the segments", null), (second.State.Need, second.State.StoredAt));
        Assert.Contains($"the moments between revisions {stored} and", Assert.Single(cluster.Warnings), StringComparison.Ordinal);
        var error = await Assert.ThrowsAsync<CpctlException>(() => cluster.OpenAsync("latest"));
        Assert.Contains($"use --at {stored}.", error.Remedy, StringComparison.Ordinal);
        await cluster.BundleAsync();
        await cluster.StoreAsync(second);
        await RecordedCluster.RunUntilAsync(second, "moments can be restored again", state => state is { Need: null, StoredAt: not null });
        Assert.Equal((await cluster.Etcd.AllAsync()).Pairs, await cluster.RestoreAsync("latest"));
    }

    [Fact]
    public async Task Destination_Away_FillsOnlyTheSpoolAndLosesNothing()
    {
        await using var cluster = await RecordedCluster.StartAsync();
        await cluster.BundleAsync();
        var writer = cluster.Writer("cp1", spoolBytes: 100_000);
        await cluster.StoreAsync(writer);
        cluster.Outage = "the store is away";
        for (var write = 0; write < 40; write++)
        {
            await cluster.Etcd.WriteAsync(RealEtcd.Put($"/registry/{write}", RandomNumberGenerator.GetBytes(20_000)));
            await RecordedCluster.RunUntilAsync(writer, "the write is spooled, or the spool is full", state =>
                state.Failure == cluster.Outage && Spooled() >= Math.Min(100_000, 20_000 * (write + 1))
            );
        }

        Assert.InRange(Spooled(), 100_000, 125_000);
        cluster.Outage = null;
        await cluster.StoreAsync(writer);
        await RecordedCluster.RunUntilAsync(writer, "the failure is over", state => state.Failure is null);
        Assert.Equal(0, Spooled());
        Assert.Equal((await cluster.Etcd.AllAsync()).Pairs, await cluster.RestoreAsync("latest"));

        long Spooled() => new DirectoryInfo(cluster.At("spool-cp1")).EnumerateFiles().Sum(file => file.Length);
    }

    [Fact]
    public async Task Spool_HasADamagedFile_TheWriterNamesItAndClaimsNothingUntilTheNextBundle()
    {
        await using var cluster = await RecordedCluster.StartAsync();
        await cluster.BundleAsync();
        var writer = cluster.Writer("cp1");
        await cluster.StoreAsync(writer);
        await RecordedCluster.RunUntilAsync(writer, "the spool is empty", _ => Spooled() is []);
        cluster.Outage = "the store is away";
        await cluster.Etcd.WriteAsync(RealEtcd.Put("/registry/lost", [1]));
        await RecordedCluster.RunUntilAsync(writer, "the write is spooled", state => state.Failure is not null && Spooled() is [_]);
        var file = Spooled()[0];
        await File.AppendAllTextAsync(file, "damage", Cancellation);

        cluster.Outage = null;
        await RecordedCluster.RunUntilAsync(writer, "the failure is over", state => state.Failure is null);

        Assert.Equal($"segment {file} is dropped from the spool: its content is damaged", Assert.Single(cluster.Warnings));
        Assert.Equal(("no bundle precedes the segments", null), (writer.State.Need, writer.State.StoredAt));
        await cluster.BundleAsync();
        await cluster.StoreAsync(writer);
        await RecordedCluster.RunUntilAsync(writer, "moments can be restored again", state => state is { Need: null, StoredAt: not null });
        Assert.Equal((await cluster.Etcd.AllAsync()).Pairs, await cluster.RestoreAsync("latest"));

        string[] Spooled() => Directory.GetFiles(cluster.At("spool-cp1"));
    }

    [Fact]
    public async Task Head_IsDamaged_TheSuccessorNamesItAndWritesItsChangesAgain()
    {
        await using var cluster = await RecordedCluster.StartAsync();
        await cluster.BundleAsync();
        var first = cluster.Writer("cp1");
        await cluster.StoreAsync(first);
        await cluster.StopAsync(first);
        var head = Names(cluster)[^1];
        await File.AppendAllTextAsync(Path.Combine(cluster.Segments, $"{head}"), "damage", Cancellation);

        await cluster.StoreAsync(cluster.Writer("cp2"));

        Assert.EndsWith($"{head} can't be continued: its content is damaged", Assert.Single(cluster.Warnings), StringComparison.Ordinal);
        Assert.Equal((await cluster.Etcd.AllAsync()).Pairs, await cluster.RestoreAsync("latest"));
    }

    [Fact]
    public async Task Clock_WasADayAhead_ANewChainHasTrueTimes()
    {
        await using var cluster = await RecordedCluster.StartAsync();
        await cluster.BundleAsync();
        var wrong = cluster.Writer("cp1", time: new DayAhead());
        await cluster.StoreAsync(wrong);
        await cluster.StopAsync(wrong);
        var right = cluster.Writer("cp2");

        await cluster.StoreAsync(right);

        Assert.Equal((SegmentName.NoHash, "no bundle precedes the segments"), (right.State.Head!.Previous, right.State.Need));
        Assert.True(right.State.Head.Until < Names(cluster)[0].Until.AddHours(-23));
    }

    [Fact]
    public async Task Recipients_Changed_TheChainNeedsABundleForThem()
    {
        await using var cluster = await RecordedCluster.StartAsync();
        await cluster.BundleAsync();
        var writer = cluster.Writer("cp1", recipient: AgeIdentity.Create().Recipient);

        await RecordedCluster.RunUntilAsync(writer, "a bundle is requested", state => state.Need is not null);

        Assert.Null(writer.State.StoredAt);
    }

    [Fact]
    public async Task Bundle_OneDestinationFails_ReachesTheOthers()
    {
        await using var cluster = await RecordedCluster.StartAsync();

        var results = await cluster.BundleAsync(compress: true, cluster.At("key"), cluster.At("second"));

        Assert.Equal([true, false, true], results.Select(result => result.Record is not null));
        Assert.EndsWith("is a file, not a directory", results[1].Failure, StringComparison.Ordinal);
        var unpack = $"age -d -i {cluster.At("key")} {cluster.At("second")}/*.tar.zst.age | zstd -d | tar -t";
        Assert.Contains("etcd/snapshot.db", await Tool.RunAsync("bash", "-o", "pipefail", "-c", unpack), StringComparison.Ordinal);
    }

    private static List<SegmentName> Names(RecordedCluster cluster) =>
        [
            .. Directory
                .GetFiles(cluster.Segments)
                .Order(StringComparer.Ordinal)
                .Select(file => SegmentName.TryParse(Path.GetFileName(file))!),
        ];

    private sealed class DayAhead : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddDays(1);
    }
}

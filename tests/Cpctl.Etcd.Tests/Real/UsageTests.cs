using System.Text;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Usage;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Etcd.Tests.Real;

[Trait("Category", "Etcd")]
public sealed class UsageTests
{
    private const string Hot = "/registry/configmaps/shop/hot";

    [Theory]
    [InlineData("bookworm")]
    [InlineData("testing")]
    public async Task Read_Snapshot_AgreesWithARangeAndNamesTheHotWriter(string suite)
    {
        await using var cluster = await TestCluster.StartAsync(suite, "cp1");
        var member = cluster.Client("cp1");
        await FillAsync(member);
        await using (var output = File.Create(cluster.Scratch("usage.db")))
            await member.SnapshotAsync(output, Cancellation);
        using var snapshot = new FileByteSource(cluster.Scratch("usage.db"));

        var usage = EtcdUsageCalculator.Read(snapshot, Cancellation);

        var live = (await member.RangeAsync("/", after: null, limit: 100, revision: 0, Cancellation)).Values;
        long hot = Hot.Length + Value("loop", 1).Length;
        Assert.Equal((10L, live.Sum(one => (long)one.Key.Length + one.Value.Length)), (usage.Objects, usage.Bytes));
        Assert.Equal(new UsageRow("loop", 1, hot, 29 * hot, 29), usage.Writers[0]);
        Assert.Equal(new WriterResourceUsage("loop", "configmaps", "shop", 30 * hot), usage.Top);
        Assert.Equal(new ObjectUsage(Hot, "loop", hot, 29), Assert.Single(usage.MostRewritten));
        Assert.Equal((29L, 29 * hot), (usage.Growth!.Seconds, usage.Growth.WrittenBytes));
    }

    [Theory]
    [InlineData("bookworm")]
    [InlineData("testing")]
    public async Task ReadInPlace_WhileEverythingIsReplacedAndCompacted_SeesTheStateOfItsStart(string suite)
    {
        await using var cluster = await TestCluster.StartAsync(suite, "cp1");
        var member = cluster.Client("cp1");
        var keys = Enumerable.Range(10, (int)(ConsistentLiveDatabaseSource.SmallestBytes >> 20)).Select(i => $"{Hot}{i}").ToList();
        await ReplaceAsync(1 << 20);
        var file = new DataDirectoryValidator(cluster.Node("cp1").DataDirectory).Database;

        var usage = await ConsistentLiveDatabaseSource.ReadAsync(
            member,
            file,
            database =>
            {
                Task.Run(() => ReplaceAsync(1 << 10), Cancellation).Wait(Cancellation);
                Task.Run(() => ReplaceAsync(1 << 19), Cancellation).Wait(Cancellation);
                return EtcdUsageCalculator.Read(database, Cancellation);
            },
            Cancellation
        );

        Assert.Equal((keys.Count, keys.Sum(key => key.Length + (1L << 20))), (usage!.Objects, usage.Bytes));

        async Task ReplaceAsync(int bytes)
        {
            var revision = 0L;
            foreach (var key in keys)
                revision = await member.PutAsync(key, new byte[bytes], Cancellation);
            await member.CompactAsync(revision, Cancellation);
        }
    }

    [Fact]
    public async Task Observe_FullDatabase_NamesTheWriterOnceItCanAndWithdrawsTheWarningLater()
    {
        await using var cluster = await TestCluster.StartAsync("trixie", "cp1");
        var (member, time, published) = (cluster.Client("cp1"), new FakeTimeProvider(), new List<EtcdGrowthStatus?>());
        var controlPlane = new ControlPlane { Status = new ControlPlaneStatus { Etcd = new EtcdClusterStatus() } };
        var monitor = new DatabaseGrowthMonitor(PublishAsync, time);
        await FillAsync(member);
        var status = await member.StatusAsync(Cancellation);

        await monitor.ObserveAsync(member, status, controlPlane, Cancellation);
        await monitor.ObserveAsync(member, status with { Errors = ["memberID:1 alarm:NOSPACE "] }, controlPlane, Cancellation);
        Assert.Empty(published);

        await monitor.ObserveAsync(member, status, controlPlane, Cancellation);
        await monitor.ObserveAsync(member, status, controlPlane, Cancellation);
        Assert.Equal("loop", Assert.Single(published)?.Writer);

        time.Advance(TimeSpan.FromMinutes(10));
        await monitor.ObserveAsync(member, status, controlPlane, Cancellation);
        Assert.Null(published[^1]);

        Task PublishAsync(EtcdGrowthStatus? growth, CancellationToken _)
        {
            published.Add(growth);
            controlPlane.Status!.Etcd!.Growth = growth;
            return Task.CompletedTask;
        }
    }

    /// <summary>Writes ten objects and deletes one, compacts, and writes another object once a second for 30 s.</summary>
    private static async Task FillAsync(EtcdMemberClient member)
    {
        var revision = 0L;
        foreach (var name in "abcdefghij")
            revision = await member.PutAsync($"/registry/pods/default/{name}", Value("many", 0), Cancellation);
        await member.CompactAsync(revision, Cancellation);
        await member.DeleteAsync("/registry/pods/default/a", Cancellation);
        for (var second = 1; second <= 30; second++)
            await member.PutAsync(Hot, Value("loop", second), Cancellation);
    }

    private static byte[] Value(string manager, int second)
    {
        var time = Rfc3339.Seconds(DateTimeOffset.UnixEpoch.AddDays(1).AddSeconds(second));
        return Encoding.UTF8.GetBytes($$$"""{"metadata":{"managedFields":[{"manager":"{{{manager}}}","time":"{{{time}}}"}]}}""");
    }
}

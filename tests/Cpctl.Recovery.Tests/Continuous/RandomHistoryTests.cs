using System.Text;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Restoration;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Continuous;
using Etcdserverpb;
using Mvccpb;

namespace Cpctl.Recovery.Tests.Continuous;

/// <summary>Over seeded random histories of a real etcd, the restore of every revision equals what etcd held at that revision.</summary>
[Trait("Category", "Etcd")]
public sealed class RandomHistoryTests
{
    public static TheoryData<int> MoreSeeds => [.. Enumerable.Range(100, 20)];

    [Theory]
    [InlineData("trixie", 1)]
    [InlineData("testing", 2)]
    [InlineData("bookworm", 3, Traits = ["Category", "Full"])]
    public async Task Restore_AtEveryRevision_EqualsEtcd(string suite, int seed)
    {
        await using var cluster = await RecordedCluster.StartAsync(suite);
        var history = new History(cluster, new Random(seed));

        await history.MakeAsync(steps: 120);

        foreach (var (revision, pairs) in history.Held)
        {
            using var bundle = await cluster.OpenAsync(revision);
            var (served, prefixes) = (
                new List<string>(),
                bundle.Signers.Encryption.All.Select(EncryptionConfiguration.ValuePrefix).ToList()
            );
            ExpectedEtcdContent.Read(bundle.Snapshot, (key, written, value) => served.Add(Line(key, written, value)), Cancellation);
            Assert.Equal(revision, bundle.Revision);
            Assert.Equal(
                pairs.Select(pair => Line(pair.Key.Span, pair.ModRevision, pair.Value.Span)),
                served.Order(StringComparer.Ordinal)
            );
            Assert.All(pairs.Where(History.IsSecret), pair => Assert.Contains(prefixes, pair.Value.ToStringUtf8().StartsWith));
        }

        var (middle, held) = history.Held.ElementAt(history.Held.Count / 2);
        Assert.Equal(held, await cluster.RestoreAsync(middle));
        Assert.Equal(history.Held.Last().Value, await cluster.RestoreAsync("latest"));
    }

    [Theory]
    [MemberData(nameof(MoreSeeds))]
    [Trait("Category", "Full")]
    public Task Restore_AtEveryRevisionOfMoreHistories_EqualsEtcd(int seed) => Restore_AtEveryRevision_EqualsEtcd("trixie", seed);

    private static string Line(ReadOnlySpan<byte> key, long revision, ReadOnlySpan<byte> value) =>
        $"{Encoding.UTF8.GetString(key)} {revision} {Convert.ToHexString(value)}";

    private sealed class History(RecordedCluster cluster, Random random)
    {
        private const string Secrets = "/registry/secrets/";

        private SegmentWriter _writer = cluster.Writer("cp1");
        private long _lease;
        private long _compacted;
        private int _writers;

        /// <summary>What a restore must have at each revision: etcd's keys, except those with a lease.</summary>
        public SortedDictionary<long, IReadOnlyList<KeyValue>> Held { get; } = [];

        public static bool IsSecret(KeyValue pair) => pair.Key.ToStringUtf8().StartsWith(Secrets, StringComparison.Ordinal);

        public async Task MakeAsync(int steps)
        {
            await cluster.BundleAsync();
            await NoteAsync();
            await CatchUpAsync();
            for (var step = 0; step < steps; step++)
            {
                await (
                    random.Next(40) switch
                    {
                        < 12 => WriteAsync(RealEtcd.Put(Key(), Value())),
                        < 17 => WriteAsync([
                            .. Enumerable.Range(0, 5).Select(_ => Key()).Distinct().Select(key => RealEtcd.Put(key, Value())),
                            RealEtcd.Delete("/registry/c/"),
                        ]),
                        < 19 => WriteAsync(RealEtcd.Put($"/registry/c/{random.Next(4)}", Value())),
                        < 22 => WriteAsync(RealEtcd.Delete(random.Next(3) == 0 ? "/registry/a/" : Key())),
                        < 24 => WriteAsync(Secret($"{Secrets}{random.Next(3)}")),
                        < 27 => LeaseAsync(Key()),
                        < 29 => LeaseAsync($"{WellKnownEtcdKeys.Events}{step}"),
                        < 30 => RevokeAsync(),
                        < 34 => _writer.RoundAsync(Cancellation),
                        < 35 => CompactAsync(),
                        < 37 => ReplaceWriterAsync(),
                        < 38 => RotateAsync(),
                        < 39 => cluster.BundleAsync(compress: random.Next(2) == 0),
                        _ => Task.FromResult(cluster.Outage = cluster.Outage is null ? "the store is away" : null),
                    }
                );
            }

            await CatchUpAsync();
        }

        private string Key() => $"/registry/{(random.Next(2) == 0 ? 'a' : 'b')}/{random.Next(8)}";

        private byte[] Value() => [.. Enumerable.Range(0, random.Next(200)).Select(_ => (byte)random.Next(256))];

        private RequestOp Secret(string key) =>
            RealEtcd.Put(
                key,
                [.. Encoding.UTF8.GetBytes(EncryptionConfiguration.ValuePrefix(cluster.Signers.Encryption.Active)), .. Value()]
            );

        private async Task WriteAsync(params RequestOp[] operations)
        {
            await cluster.Etcd.WriteAsync(operations);
            await NoteAsync();
        }

        private async Task NoteAsync()
        {
            var (revision, pairs) = await cluster.Etcd.AllAsync();
            Held[revision] = [.. pairs.Where(pair => pair.Lease == 0)];
        }

        private async Task LeaseAsync(string key)
        {
            if (_lease == 0)
            {
                _lease = (
                    await cluster.Etcd.Leases.LeaseGrantAsync(new LeaseGrantRequest { TTL = 3600 }, cancellationToken: Cancellation)
                ).ID;
            }

            await WriteAsync(RealEtcd.Put(key, Value(), _lease));
        }

        private async Task RevokeAsync()
        {
            await LeaseAsync(Key());
            await cluster.Etcd.Leases.LeaseRevokeAsync(new LeaseRevokeRequest { ID = _lease }, cancellationToken: Cancellation);
            _lease = 0;
            await NoteAsync();
        }

        private async Task<long> CatchUpAsync()
        {
            cluster.Outage = null;
            var revision = await cluster.StoreAsync(_writer);
            await NoteAsync();
            return revision;
        }

        private async Task CompactAsync()
        {
            _compacted = random.NextInt64(_compacted, await CatchUpAsync()) + 1;
            await cluster.Etcd.CompactAsync(_compacted);
        }

        /// <summary>Stops the writer wherever it is. Its successor is a restarted agent with the same spool, or another node.</summary>
        private async Task ReplaceWriterAsync()
        {
            await cluster.StopAsync(_writer);
            _writer = cluster.Writer($"cp{1 + (_writers += random.Next(2))}");
        }

        /// <summary>
        /// Replaces the CA and the encryption key. The last step comes before the writer has seen the rewrites before it.
        /// </summary>
        private async Task RotateAsync()
        {
            var old = cluster.Signers;
            var next = SignerSet.Create(RecordedCluster.Settings, TimeProvider.System);
            var key = new EncryptionKey($"key{old.Generation}", EncryptionProvider.Aesgcm, new byte[32]);
            await CatchUpAsync();
            Become(
                new() { Active = next.Cluster.Active, Retired = [old.Cluster.Active] },
                new() { Active = key, Retired = [old.Encryption.Active] }
            );
            await CatchUpAsync();
            foreach (var pair in Held.Last().Value.Where(IsSecret))
                await WriteAsync(Secret(pair.Key.ToStringUtf8()));
            Become(next.Cluster, new() { Active = key });
            await CatchUpAsync();

            void Become(CaKeyRing authorities, EncryptionKeys keys) =>
                cluster.Signers = new SignerSet
                {
                    ClusterId = old.ClusterId,
                    Cluster = authorities,
                    Etcd = old.Etcd,
                    FrontProxy = old.FrontProxy,
                    ServiceAccounts = old.ServiceAccounts,
                    Encryption = keys,
                    Generation = cluster.Signers.Generation + 1,
                    IsAuthenticated = true,
                };
        }
    }
}

using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests.Host;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Deletions;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.PointsInTime;
using Cpctl.Recovery.Segments;
using Cpctl.Recovery.Tests.Age;
using Cpctl.Recovery.Tests.Bundles;
using Google.Protobuf;
using Mvccpb;

namespace Cpctl.Recovery.Tests.PointsInTime;

/// <summary>A directory with the sample bundle at revision 8, and segments that each have two revisions, ten seconds apart.</summary>
internal sealed class StoredChain : IDisposable
{
    private readonly SampleBundle _sample = new();
    private readonly AgeIdentity _identity = AgeIdentity.Create();
    private bool _isEncrypted;

    public static DateTimeOffset Start { get; } = new(2026, 1, 2, 3, 5, 0, TimeSpan.Zero);

    public List<Segment> Segments { get; } = [];

    public string Place => _sample.At("backups");

    /// <summary>The path of the first bundle.</summary>
    public string Bundle { get; private set; } = "";

    public string KeyFile => _sample.At("key");

    public SignerSet Signers => _sample.Signers;

    public EtcdLineage History => new(Signers.ClusterId, "6e3bd23ae5f1eae0", 1);

    public static BackupOpenDependencies Access { get; } =
        new(
            new(TimeProvider.System, new FakeHost(), new NodePaths("/nonexistent")),
            () => throw new InvalidOperationException("no cluster"),
            null
        );

    public static Task<OpenedBundle> OpenAsync(string place, string at, string keyFile) =>
        PointInTimeReader.OpenAsync(Access, new BackupSource(place, at, [keyFile]), Cancellation);

    /// <param name="isEncrypted">Whether the bundles are encrypted. The segments always are.</param>
    public static async Task<StoredChain> CreateAsync(int segments = 3, bool isEncrypted = false)
    {
        var chain = new StoredChain { _isEncrypted = isEncrypted };
        await File.WriteAllTextAsync(chain.KeyFile, chain._identity.ToKeyFile(Start), Cancellation);
        chain.Bundle = await chain.AddBundleAsync(chain.History, Start);
        for (var index = 0; index < segments; index++)
            chain.Segments.Add(chain.Store(chain.Seal(index)));
        return chain;
    }

    /// <summary>Unpacks the stored backups of format 1, and returns the paths of their directory and their key.</summary>
    public static async Task<(string Place, string KeyFile)> ExtractFormat1Async(string folder)
    {
        var stored = Path.Combine(AppContext.BaseDirectory, "Data", "segments-format-1-test-keys-only.tar.gz");
        await using var archive = new GZipStream(File.OpenRead(stored), CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(archive, folder, overwriteFiles: false, Cancellation);
        return (Path.Combine(folder, "backups"), Path.Combine(folder, "key"));
    }

    public EtcdLineage HistoryOf(long epoch, string etcdClusterId) => new(Signers.ClusterId, etcdClusterId, epoch);

    public Task<OpenedBundle> OpenAsync(string at) => OpenAsync(Place, at, KeyFile);

    public Task ListChangesAsync(Action<ObjectChange> show, Action<string> note) =>
        new BackupChangeLog(Access, note).ListAsync(new(Place, null, [KeyFile]), null, new([], [], []), show, Cancellation);

    /// <summary>Stores the sample bundle as one of a history, and returns its path.</summary>
    public async Task<string> AddBundleAsync(EtcdLineage history, DateTimeOffset verified)
    {
        BundleManifest? manifest = null;
        var bundle = await _sample.BuildAsync(made =>
            manifest = made with
            {
                CreatedAt = verified.AddSeconds(-55),
                Cluster = made.Cluster with { Epoch = history.Epoch, EtcdClusterId = history.EtcdClusterId },
            }
        );
        await File.WriteAllBytesAsync(_sample.At("bundle"), _isEncrypted ? Sealed.Of(bundle, _identity) : bundle, Cancellation);
        using var store = new BundleStore(new DirectoryDestination(Place));
        var name = BundleMetadata.NameOf(manifest!.CreatedAt, "cp1", _isEncrypted);
        var clock = new Microsoft.Extensions.Time.Testing.FakeTimeProvider(verified);
        await store.AddAsync(_sample.At("bundle"), name, manifest, _isEncrypted, Signers, clock, Cancellation);
        return Path.Combine(Place, name);
    }

    /// <summary>Stores a segment with the revisions 9 and 10 in another history.</summary>
    public Segment AddSegment(EtcdLineage history, DateTimeOffset until, SignerSet? by = null) =>
        Store(Seal(0, header => header with { History = history, Until = until }, by));

    /// <summary>Odd revisions create a ConfigMap in the namespace shop, and even ones delete it and create a Secret in another.</summary>
    public Segment Seal(int index, Func<SegmentHeader, SegmentHeader>? change = null, SignerSet? by = null)
    {
        var (body, after) = (new ProtoWriter(), 8 + (2 * index));
        Add(after + 1, $"/registry/configmaps/shop/c{after + 1}", isDeletion: false);
        Add(after + 2, $"/registry/configmaps/shop/c{after + 1}", isDeletion: true);
        Add(after + 2, $"/registry/secrets/other/s{after + 2}", isDeletion: false);
        var header = new SegmentHeader
        {
            FormatVersion = 1,
            History = History,
            Node = "cp1",
            After = after,
            Last = after + 2,
            Until = TimeOf(after + 2),
            Previous = index == 0 ? null : Segments[index - 1].Hash,
            LeftOut = [],
        };
        return Segment.Seal(
            change?.Invoke(header) ?? header,
            body.Written,
            by ?? Signers,
            [_identity.Recipient],
            RandomNumberGenerator.GetBytes(16)
        );

        void Add(long revision, string key, bool isDeletion)
        {
            var pair = new KeyValue
            {
                Key = ByteString.CopyFromUtf8(key),
                ModRevision = revision,
                Version = isDeletion ? 0 : 1,
            };
            SegmentBody.Add(body, new EtcdKeyChange(revision, isDeletion, pair.Key.Memory, pair.ToByteArray()), TimeOf(revision));
        }
    }

    public static DateTimeOffset TimeOf(long revision) => Start.AddSeconds(10 * (revision - 8));

    public string FileOf(Segment segment) => Path.Combine(Place, segment.Header.History.Folder, segment.Name.ToString());

    /// <param name="history">The folder, if it is not the segment's own.</param>
    public Segment Store(Segment segment, EtcdLineage? history = null)
    {
        Write(history ?? segment.Header.History, segment.Name, segment.Content);
        return segment;
    }

    public void Write(EtcdLineage history, SegmentName name, byte[] content)
    {
        Directory.CreateDirectory(Path.Combine(Place, history.Folder));
        File.WriteAllBytes(Path.Combine(Place, history.PathOf(name)), content);
    }

    public void Dispose() => _sample.Dispose();
}

using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Destinations.S3;
using Cpctl.Recovery.PointsInTime;

namespace Cpctl.Recovery.Planning;

/// <summary>
/// Finds the newest backup at a location from its listing, without a key. Anybody with write access can forge a listing, so <c>cpctl
/// recover -f</c> also opens the backup to verify it: if possible before ranking it, and always before discarding other data.
/// </summary>
/// <param name="at">The point in time as the user wrote it; null for the newest.</param>
/// <param name="cluster">The id of the cluster whose backups are wanted; null for the cluster of the newest bundle.</param>
public sealed class NewestBackupFinder(string? at, Guid? cluster, TimeProvider time)
{
    public const string Latest = "latest";

    private static readonly TimeSpan BucketLimit = TimeSpan.FromMinutes(1);

    /// <summary>Whether this machine's environment has an S3 access key.</summary>
    public static bool HasAccessKey => S3EnvironmentConnector.HasAccessKey;

    /// <summary>Whether a directory search also returns all other bundles, as fallbacks in case the newest can't be opened.</summary>
    public bool IncludesOlder { get; init; }

    /// <summary>Formats a point in time as an absolute value, which means the same later and in another time zone.</summary>
    /// <exception cref="CpctlException">Exit code 2: the text is not a point in time.</exception>
    public static string Pin(string at, TimeProvider time) =>
        PointInTime.Parse(at, time).Time is { } exact ? Rfc3339.Milliseconds(exact)
        : PointInTime.IsLatest(at) ? Latest
        : at;

    /// <summary>Whether a point in time is written as an age, such as "10m".</summary>
    public static bool IsAge(string? at) => at is not null && PointInTime.IsRelative(at) && !PointInTime.IsLatest(at);

    /// <summary>Whether a path or URL ends in a name that cpctl gives to bundles.</summary>
    public static bool IsBundle(string location) => BundleMetadata.IsBundleName(Path.GetFileName(location));

    /// <summary>The timestamp at the start of a bundle's standard file name; null for any other name.</summary>
    public static DateTimeOffset? TimeInName(string name) =>
        name.Split('-', '.') is ["cpctl", var text, ..] && CompactTime.TryParseSeconds(text, out var made) ? made : null;

    /// <param name="location">The store's directory or URL, or one bundle in it.</param>
    /// <param name="modifiedAt">Returns a file's modification time, for a bundle that neither a metadata file nor its name dates.</param>
    /// <exception cref="CpctlException">The store can't be read.</exception>
    public Task<IReadOnlyList<BackupCandidate>> OfAsync(
        BundleStore store,
        string location,
        Func<string, DateTimeOffset?>? modifiedAt,
        CancellationToken cancellationToken
    ) => BackupErrorTranslator.ExplainAsync<IReadOnlyList<BackupCandidate>>(location, async () =>
        {
            var (place, only) = Split(location);
            var listed = (await store.ListAsync(cancellationToken)).Where(bundle => only is null || bundle.Name == only).ToList();
            if (only is not null && at is null)
                return [.. listed.Select(Alone)];
            var own = cluster ?? listed.Find(bundle => bundle.IsVerified)?.Record!.Cluster;
            var past = await BackupCatalog.ReadAsync(store, listed.Where(bundle => bundle.Record?.Cluster == own), cancellationToken);

            // In a directory, accept a bundle without a metadata file: `backup create` writes none. In a bucket, it's an unverified upload.
            var loose = at is null or Latest && !BundleStoreOpener.IsBucket(place) ? listed : [];
            return
            [
                .. past.BaseBackups.Count == 0 ? Array.Empty<BackupCandidate>() : [Reached(past, location, place)],
                .. IncludesOlder
                    ? loose.Select(Alone)
                    : loose.Where(bundle => bundle.Record is null).Select(Alone).OrderByDescending(one => one.LastWrite!.Time).Take(1),
            ];

            BackupCandidate Alone(StoredBundle bundle) =>
                new(
                    $"{place}/{bundle.Name}",
                    null,
                    bundle.Record is { } record ? Of(record) : new(TimeInName(bundle.Name) ?? modifiedAt?.Invoke(bundle.Name))
                );
        });

    /// <summary>Finds the newest backup in a bucket, with this machine's credentials.</summary>
    /// <param name="settings">The bucket's settings in the spec; null to use this machine's AWS settings.</param>
    /// <exception cref="CpctlException">The bucket can't be read.</exception>
    public Task<IReadOnlyList<BackupCandidate>> OfBucketAsync(string location, S3Settings? settings, CancellationToken cancellationToken) =>
        OfBucketAsync(location, settings, credentials: null, cancellationToken);

    internal async Task<IReadOnlyList<BackupCandidate>> OfBucketAsync(
        string location,
        S3Settings? settings,
        S3Credentials? credentials,
        CancellationToken cancellationToken
    )
    {
        using var limit = new TimeoutToken(BucketLimit, time, cancellationToken);
        try
        {
            using var store = await OpenBucketAsync(location, settings, credentials, time, limit.Token);
            return await OfAsync(store, location, null, limit.Token);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new CpctlException(ExitCode.Unreachable, $"{location} can't be listed", "it took over a minute", "Check the store.", e);
        }
    }

    /// <summary>Opens a bucket with the credentials of this machine.</summary>
    /// <param name="settings">The bucket's settings in the spec; null to use this machine's AWS settings.</param>
    /// <exception cref="CpctlException">There are no credentials.</exception>
    public static Task<BundleStore> OpenBucketAsync(
        string location,
        S3Settings? settings,
        TimeProvider time,
        CancellationToken cancellationToken
    ) => OpenBucketAsync(location, settings, credentials: null, time, cancellationToken);

    /// <summary>Finds the newest backup in a local directory. A missing directory has no backups.</summary>
    /// <exception cref="CpctlException">The directory can't be read.</exception>
    internal async Task<IReadOnlyList<BackupCandidate>> OfDirectoryAsync(string directory, CancellationToken cancellationToken)
    {
        using var store = new BundleStore(new DirectoryDestination(directory));
        return Directory.Exists(directory) ? await OfAsync(store, directory, null, cancellationToken) : [];
    }

    private static async Task<BundleStore> OpenBucketAsync(
        string location,
        S3Settings? settings,
        S3Credentials? credentials,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var parts = Split(location).Place["s3://".Length..].Split('/', 2);
        var (bucket, prefix) = (parts[0], parts.Length == 1 ? "" : parts[1]);
        return new BundleStore(
            settings is null
                ? await S3EnvironmentConnector.OpenAsync(bucket, prefix, time, cancellationToken)
                : await S3EnvironmentConnector.OpenAsync(
                    new S3Location(new Uri(settings.Endpoint), bucket, prefix, settings.Region, settings.PathStyle),
                    credentials,
                    settings.CaBundle,
                    time,
                    cancellationToken
                )
        );
    }

    private static (string Place, string? Bundle) Split(string location) =>
        location.TrimEnd('/') is var path && IsBundle(path) ? BundleStoreOpener.Split(path) : (path, null);

    private static LastEtcdWrite Of(BundleMetadata record) => new(record.CreatedAt, record.EtcdClusterId, record.Revision);

    private static LastEtcdWrite Of(BaseBackup baseBackup, PointInTime pointInTime) =>
        baseBackup.SegmentsTo(pointInTime).LastOrDefault()?.Name is not { } last ? Of(baseBackup.Record)
        : pointInTime.Time is { } asked ? Of(baseBackup.Record) with { Time = asked, Revision = last.After }
        : Of(baseBackup.Record) with { Time = last.Until, Revision = pointInTime.Revision ?? last.Last };

    private BackupCandidate Reached(BackupCatalog past, string location, string place)
    {
        var pointInTime = PointInTime.Parse(at ?? Latest, time);
        try
        {
            var baseBackup = past.Choose(pointInTime);
            return baseBackup.End is null && at is null && !BundleStoreOpener.IsBucket(place)
                ? new($"{place}/{baseBackup.Record.File}", null, Of(baseBackup.Record))
                : new(location, at ?? Latest, Of(baseBackup, pointInTime));
        }
        catch (CpctlException e) when (pointInTime == PointInTime.Latest)
        {
            var newest = past.BaseBackups.Select(baseBackup => Of(baseBackup, pointInTime)).MaxBy(write => write.Time);
            return new(location, Latest, newest) { Objection = $"{e.Message}. {e.Remedy}" };
        }
        catch (CpctlException e)
        {
            return new(location, at, null) { Damage = $"{e.Message}. {e.Remedy}" };
        }
    }
}

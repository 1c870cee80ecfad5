using Cpctl.Api.Contract;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Reading;

namespace Cpctl.Recovery.Moments;

/// <summary>The backups of one cluster at a location that a user has named: a directory, a bucket, or one bundle in either.</summary>
internal sealed class PastLocation : IDisposable
{
    private readonly BackupAccess _access;
    private readonly BundleStore _store;
    private readonly string _place;
    private readonly IReadOnlyList<string> _identities;

    private PastLocation(BackupAccess access, BundleStore store, string place, IReadOnlyList<string> identities, StoredPast past) =>
        (_access, _store, _place, _identities, Past) = (access, store, place, identities, past);

    public StoredPast Past { get; }

    /// <summary>Whether the location is one file, and not a directory or a bucket's folder.</summary>
    public static bool IsBundle(string location) =>
        BundlePlaces.IsBucket(location) ? BundleRecord.IsBundleName(BundlePlaces.Split(location).Name) : !Directory.Exists(location);

    /// <exception cref="CpctlException">Bad input (2): it has no verified bundle, or those of several clusters.</exception>
    public static async Task<PastLocation> OpenAsync(BackupAccess access, BackupSource source, CancellationToken cancellationToken)
    {
        var (place, only) = IsBundle(source.Location) ? BundlePlaces.Split(source.Location) : (source.Location, null);
        var store = await new BundlePlaces(access).OpenAsync(place, cancellationToken);
        try
        {
            var past = await BackupErrors.ExplainAsync(place, async () =>
            {
                var bundles = (await store.ListAsync(cancellationToken)).Where(bundle => only is null || bundle.Name == only);
                return await StoredPast.ReadAsync(store, bundles, cancellationToken);
            });
            return past.Anchors.Select(anchor => anchor.Record.Cluster).Distinct().Count() switch
            {
                1 => new PastLocation(access, store, place, source.Identities, past),
                0 => throw new CpctlException(
                    ExitCode.BadInput,
                    $"there is no backup at {source.Location}",
                    "it has no verified bundle with its record (NAME.json)",
                    "Specify the directory or the bucket of spec.backup.destination. `cpctl backup list LOCATION` shows what it has."
                ),
                var clusters => throw new CpctlException(
                    ExitCode.BadInput,
                    $"{place} has the backups of {clusters} clusters",
                    "nothing says which one you mean",
                    $"Specify a bundle from before the moment instead. `cpctl backup list {place} -o yaml` shows the cluster of each."
                ),
            };
        }
        catch
        {
            store.Dispose();
            throw;
        }
    }

    /// <summary>Opens and verifies a bundle, and prepares to read the segments that follow it. The caller disposes the bundle.</summary>
    public async Task<(OpenedBundle Bundle, ChainReader Chain)> OpenAsync(Anchor anchor, CancellationToken cancellationToken)
    {
        var bundle = await ReadableBackup.OpenAsync(_access, NameOf(anchor), _identities, cancellationToken);
        var keys = IdentityFiles.Read(_identities);
        return (bundle, new ChainReader(_store, anchor, bundle, (_, stanzas) => AgeHeader.Unwrap(stanzas, keys)));
    }

    public string NameOf(Anchor anchor) => $"{_place.TrimEnd('/')}/{anchor.Record.File}";

    public void Dispose() => _store.Dispose();
}

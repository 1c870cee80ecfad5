using Cpctl.Api.Contract;
using Cpctl.Recovery.Destinations;

namespace Cpctl.Recovery.Bundles;

/// <summary>
/// A backup as a file of this machine that can be read at any place: itself, or a copy that is removed again, of what was fetched from a
/// bucket, came through a pipe or is compressed.
/// </summary>
internal sealed class LocalBundle : IDisposable
{
    private readonly DirectoryInfo? _copied;

    private LocalBundle(string path, DirectoryInfo? copied) => (Path, _copied) = (path, copied);

    public string Path { get; }

    /// <param name="access">How the command reaches backups.</param>
    /// <param name="bundle">A path, "-" (standard input), or s3://BUCKET/NAME.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <exception cref="CpctlException">
    /// It can't be fetched or decompressed, is not what its record says, or is of a format that is no backup.
    /// </exception>
    public static async Task<LocalBundle> OpenAsync(BackupAccess access, string bundle, CancellationToken cancellationToken)
    {
        var copies = Directory.CreateTempSubdirectory("cpctl-bundle-");
        try
        {
            var path = BundlePlaces.IsBucket(bundle) ? await FetchAsync(access, bundle, copies, cancellationToken) : bundle;
            path = await BackupErrors.ExplainAsync(bundle, () => new BackupCopies(access, copies).SeekableAsync(path, cancellationToken));
            if (path != bundle)
                return new LocalBundle(path, copies);
            copies.Delete(recursive: true);
            return new LocalBundle(path, null);
        }
        catch
        {
            copies.Delete(recursive: true);
            throw;
        }
    }

    public void Dispose() => _copied?.Delete(recursive: true);

    private static async Task<string> FetchAsync(
        BackupAccess access,
        string bundle,
        DirectoryInfo local,
        CancellationToken cancellationToken
    )
    {
        var (place, name) = BundlePlaces.Split(bundle);
        using var source = await new BundlePlaces(access).OpenAsync(place, cancellationToken);
        await BackupErrors.ExplainAsync(bundle, async () =>
        {
            var found = (await source.ListAsync(cancellationToken)).FirstOrDefault(one => one.Name == name)
                ?? throw new CpctlException(
                    ExitCode.BadInput,
                    $"{bundle} can't be read",
                    "it does not exist",
                    $"`cpctl backup list {place}` lists the existing bundles."
                );
            using var here = new BundleStore(new DirectoryDestination(local.FullName));
            await source.CopyToAsync(found, here, cancellationToken);
            return true;
        });
        return System.IO.Path.Combine(local.FullName, name);
    }
}

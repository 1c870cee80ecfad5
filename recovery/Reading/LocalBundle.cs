using Cpctl.Api.Contract;
using Cpctl.Recovery.Destinations;

namespace Cpctl.Recovery.Reading;

/// <summary>
/// A backup as a seekable local file. A backup from a bucket or a pipe, or a compressed one, is copied to a temporary file that is deleted
/// on disposal.
/// </summary>
internal sealed class LocalBundle : IDisposable
{
    private readonly DirectoryInfo? _copied;

    private LocalBundle(string path, DirectoryInfo? copied) => (Path, _copied) = (path, copied);

    public string Path { get; }

    /// <param name="bundle">A path, "-" (standard input), or s3://BUCKET/NAME.</param>
    /// <exception cref="CpctlException">
    /// The backup can't be fetched or decompressed, does not match its metadata file, or has a format that is not a backup.
    /// </exception>
    public static async Task<LocalBundle> OpenAsync(BackupOpenDependencies access, string bundle, CancellationToken cancellationToken)
    {
        var copies = Directory.CreateTempSubdirectory("cpctl-bundle-");
        try
        {
            var path = BundleStoreOpener.IsBucket(bundle) ? await FetchAsync(access, bundle, copies, cancellationToken) : bundle;
            path = await BackupErrorTranslator.ExplainAsync(bundle, () =>
                new SeekableBackupCopy(access, copies).SeekableAsync(path, cancellationToken)
            );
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
        BackupOpenDependencies access,
        string bundle,
        DirectoryInfo local,
        CancellationToken cancellationToken
    )
    {
        var (place, name) = BundleStoreOpener.Split(bundle);
        using var source = await new BundleStoreOpener(access).OpenAsync(place, cancellationToken);
        await BackupErrorTranslator.ExplainAsync(bundle, async () =>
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

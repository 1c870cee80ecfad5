using Amazon.S3.Model;
using Cpctl.Recovery.Bundles;

namespace Cpctl.Recovery.Destinations.S3;

/// <summary>A backup destination in a bucket of any S3-compatible store.</summary>
internal sealed class S3Destination : IBackupDestination
{
    /// <summary>
    /// The number of retries for an S3 request: enough to wait up to a minute for a store that restarts. The AWS SDK pauses for a random
    /// part of a time that doubles from 50 ms to 20 s.
    /// </summary>
    internal const int LongRetries = 11;

    private readonly S3Connection _connection;
    private readonly TimeProvider _time;

    /// <param name="authorities">CAs, as PEM, that verify the store's certificate; null for the system's.</param>
    public S3Destination(S3Location location, S3Credentials credentials, string? authorities, TimeProvider time)
        : this(location, credentials, S3HttpClientFactory.Handler(authorities), LongRetries, time) { }

    internal S3Destination(S3Location location, S3Credentials credentials, HttpMessageHandler handler, int retries, TimeProvider time)
        : this(new S3Connection(location, credentials, handler, retries), time) { }

    private S3Destination(S3Connection connection, TimeProvider time) => (_connection, _time) = (connection, time);

    public string Location => Place.ToString();

    private S3Location Place => _connection.Location;

    public Task<IReadOnlyList<StoredFile>> ListAsync(CancellationToken cancellationToken) => ListAsync("", cancellationToken);

    public async Task<IReadOnlyList<StoredFile>> ListAsync(string after, CancellationToken cancellationToken) =>
        (await ListEntriesAsync(after, cancellationToken)).Files;

    public async Task<IReadOnlyList<string>> ListFoldersAsync(CancellationToken cancellationToken) =>
        (await ListEntriesAsync("", cancellationToken)).Folders;

    private async Task<(List<StoredFile> Files, List<string> Folders)> ListEntriesAsync(string after, CancellationToken cancellationToken)
    {
        var (files, folders) = (new List<StoredFile>(), new List<string>());
        string? token = null;
        do
        {
            var request = new ListObjectsV2Request
            {
                BucketName = Place.Bucket,
                Prefix = Place.KeyPrefix,
                Delimiter = "/",
                StartAfter = after.Length > 0 && token is null ? Place.KeyOf(after) : null,
                ContinuationToken = token,
            };
            var page = await _connection.CallAsync("list", s3 => s3.ListObjectsV2Async(request, cancellationToken), cancellationToken);
            files.AddRange(
                (page.S3Objects ?? [])
                    .Select(entry => new StoredFile(Place.NameOf(entry.Key ?? ""), entry.Size ?? 0))
                    .Where(file => file.Name.Length > 0)
            );
            folders.AddRange((page.CommonPrefixes ?? []).Select(prefix => Place.NameOf(prefix).TrimEnd('/')));
            if (page.IsTruncated == true && page.NextContinuationToken == token)
            {
                throw new S3Exception(
                    $"can't list {Place}",
                    "the store reports more entries but no continuation token",
                    "Check the log of the store.",
                    null
                );
            }
            token = page.IsTruncated == true ? page.NextContinuationToken : null;
        } while (token is not null);
        return (files, folders);
    }

    public IBackupDestination Folder(string name) => new S3Destination(_connection.Folder(name), _time);

    public async Task<bool> HasAsync(string name, CancellationToken cancellationToken) =>
        (await ListAsync(cancellationToken)).Any(file => file.Name == name);

    public async Task<byte[]> ReadAsync(string name, CancellationToken cancellationToken)
    {
        await using var content = await OpenAsync(name, cancellationToken);
        using var all = new MemoryStream();
        await content.CopyToAsync(all, cancellationToken);
        return all.ToArray();
    }

    public async Task<Stream> OpenAsync(string name, CancellationToken cancellationToken)
    {
        var stream = new S3ObjectStream(_connection, name, _time);
        try
        {
            await stream.OpenAsync(cancellationToken);
            return stream;
        }
        catch
        {
            await stream.DisposeAsync();
            throw;
        }
    }

    public async Task StoreAsync(string name, Stream content, CancellationToken cancellationToken)
    {
        if (BundleMetadata.IsBundleName(name))
            await new S3UploadCleanup(_connection, _time).ClearAsync(cancellationToken);
        await new S3Upload(_connection, _time).StoreAsync(name, content, cancellationToken);
    }

    public Task<FileDeletionResult> DeleteAsync(string name, CancellationToken cancellationToken) =>
        new S3ObjectDeleter(_connection, name).RunAsync(cancellationToken);

    public void Dispose() => _connection.Dispose();
}

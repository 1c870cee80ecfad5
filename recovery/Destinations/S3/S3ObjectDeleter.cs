using Amazon.S3.Model;

namespace Cpctl.Recovery.Destinations.S3;

/// <summary>Deletes one object with all its versions. In a versioned bucket, a plain delete only hides it behind a delete marker.</summary>
internal sealed class S3ObjectDeleter(S3Connection connection, string name)
{
    /// <summary>The version id of an object that was stored while versioning was off.</summary>
    private const string Unversioned = "null";

    private string Key => connection.Location.KeyOf(name);

    public async Task<FileDeletionResult> RunAsync(CancellationToken cancellationToken)
    {
        // Delete versions before adding a delete marker, so that a locked object stays listed, for restores and for a later prune.
        var versions = await TryListAsync(cancellationToken);
        var isVersioned = versions.Any(version => version.VersionId is not (null or Unversioned));
        if (isVersioned && await TryDeleteAsync(versions, cancellationToken) is { } outcome)
            return outcome;
        var answer = await DeleteAsync(version: null, cancellationToken);
        if (!string.Equals(answer.DeleteMarker, "true", StringComparison.OrdinalIgnoreCase))
            return FileDeletionResult.Done;
        return !isVersioned && await TryDeleteAsync(await TryListAsync(cancellationToken), cancellationToken) == FileDeletionResult.Done
            ? FileDeletionResult.Done
            : FileDeletionResult.Hidden;
    }

    /// <returns>Null if there are no versions, or if the credentials may not delete them.</returns>
    private async Task<FileDeletionResult?> TryDeleteAsync(List<S3ObjectVersion> versions, CancellationToken cancellationToken)
    {
        try
        {
            // Delete the latest version last, so that an interruption never makes an older version the current one.
            foreach (var version in versions.OrderBy(version => version.IsLatest == true))
                await DeleteAsync(version.VersionId, cancellationToken);
            return versions.Count > 0 ? FileDeletionResult.Done : null;
        }
        catch (S3Exception e) when (!e.IsUnreachable)
        {
            return e.IsLocked ? FileDeletionResult.Locked : null;
        }
    }

    /// <returns>Empty if the store or the credentials do not allow listing versions.</returns>
    private async Task<List<S3ObjectVersion>> TryListAsync(CancellationToken cancellationToken)
    {
        var versions = new List<S3ObjectVersion>();
        var request = new ListVersionsRequest { BucketName = connection.Location.Bucket, Prefix = Key };
        try
        {
            while (true)
            {
                var page = await connection.CallAsync(
                    $"list the versions of {name}",
                    s3 => s3.ListVersionsAsync(request, cancellationToken),
                    cancellationToken
                );
                versions.AddRange((page.Versions ?? []).Where(version => version.Key == Key));

                // Stop once the listing has passed this key: the prefix also matches longer keys, which are listed after it.
                if (page.IsTruncated != true || page.NextKeyMarker != Key || page.NextVersionIdMarker == request.VersionIdMarker)
                    return versions;
                (request.KeyMarker, request.VersionIdMarker) = (page.NextKeyMarker, page.NextVersionIdMarker);
            }
        }
        catch (S3Exception e) when (!e.IsUnreachable)
        {
            return [];
        }
    }

    private Task<DeleteObjectResponse> DeleteAsync(string? version, CancellationToken cancellationToken)
    {
        var request = new DeleteObjectRequest
        {
            BucketName = connection.Location.Bucket,
            Key = Key,
            VersionId = version,
        };
        return connection.CallAsync($"remove {name}", s3 => s3.DeleteObjectAsync(request, cancellationToken), cancellationToken);
    }
}

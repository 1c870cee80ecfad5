using Amazon.S3.Model;
using Cpctl.Recovery.Bundles;

namespace Cpctl.Recovery.Destinations.S3;

/// <summary>Aborts abandoned multipart uploads of bundles, left when an agent was killed or the store stayed unreachable.</summary>
internal sealed class S3UploadCleanup(S3Connection connection, TimeProvider time)
{
    /// <summary>The age at which a multipart upload counts as abandoned. No upload by cpctl takes this long.</summary>
    private static readonly TimeSpan Abandoned = TimeSpan.FromDays(1);

    private S3Location Place => connection.Location;

    /// <summary>Aborts the abandoned multipart uploads. A failure never blocks a backup, and the next upload tries again.</summary>
    public async Task ClearAsync(CancellationToken cancellationToken)
    {
        try
        {
            var request = new ListMultipartUploadsRequest { BucketName = Place.Bucket, Prefix = Place.KeyPrefix };
            bool goesOn;
            do
            {
                var found = await connection.CallAsync(
                    "list unfinished uploads",
                    s3 => s3.ListMultipartUploadsAsync(request, cancellationToken),
                    cancellationToken
                );
                foreach (var upload in (found.MultipartUploads ?? []).Where(IsAbandoned))
                    await connection.AbortUploadAsync("abort an unfinished upload", upload.Key, upload.UploadId, cancellationToken);

                // Stop if S3 repeats a pagination marker, which would otherwise loop forever.
                goesOn =
                    found.IsTruncated == true
                    && found.NextKeyMarker is { Length: > 0 }
                    && (found.NextKeyMarker, found.NextUploadIdMarker) != (request.KeyMarker, request.UploadIdMarker);
                (request.KeyMarker, request.UploadIdMarker) = (found.NextKeyMarker, found.NextUploadIdMarker);
            } while (goesOn);
        }
        catch (S3Exception)
        {
            // Ignore the error: not every store supports listing uploads, and not every access key is allowed to list them.
        }
    }

    private bool IsAbandoned(MultipartUpload upload) =>
        BundleMetadata.IsBundleName(Place.NameOf(upload.Key ?? ""))
        && upload.Initiated is { } begun
        && time.GetUtcNow().UtcDateTime - begun.ToUniversalTime() > Abandoned;
}

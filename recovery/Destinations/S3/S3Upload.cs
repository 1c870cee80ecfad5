using Amazon.S3.Model;
using Amazon.S3.Util;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;

namespace Cpctl.Recovery.Destinations.S3;

/// <summary>
/// Uploads a stream of any size to S3, holding one part in memory at a time. The object is not visible until all parts are stored. Each
/// part is signed with its SHA-256, so the store refuses a part that changed in transit. Each part also has a Content-MD5, which Object
/// Lock requires. The SDK's comparison of that MD5 with the ETag is off, because an ETag is not always an MD5.
/// </summary>
internal sealed class S3Upload(S3Connection connection, TimeProvider time)
{
    /// <summary>The smallest part size that cpctl uses: 8 MiB. S3 requires at least 5 MiB, and allows at most 10,000 parts.</summary>
    public const int SmallestPart = 8 << 20;

    private const int MostParts = 10_000;

    /// <summary>The part size for a stream of unknown length, which allows 625 GiB in total.</summary>
    private const int UnknownPart = 64 << 20;

    private static readonly TimeSpan AbortWithin = TimeSpan.FromSeconds(15);

    private S3Location Place => connection.Location;

    public async Task StoreAsync(string name, Stream content, CancellationToken cancellationToken)
    {
        // Allocate less than a whole part for a small file, such as a backup segment.
        var part = new byte[
            content.CanSeek
                ? Math.Min(PartSize(content.Length - content.Position), content.Length - content.Position + 1)
                : PartSize((content as ByteCallbackStream)?.ExpectedLength)
        ];
        var filled = await content.ReadAtLeastAsync(part, part.Length, throwOnEndOfStream: false, cancellationToken);
        if (filled < part.Length)
        {
            await PutAsync(name, part, filled, cancellationToken);
            return;
        }

        var upload = await BeginAsync(name, cancellationToken);
        try
        {
            var parts = new List<PartETag>();
            long total = 0;
            for (; filled > 0; filled = await content.ReadAtLeastAsync(part, part.Length, throwOnEndOfStream: false, cancellationToken))
            {
                if (parts.Count == MostParts)
                    throw new IOException($"{name} is too large for {Place}: more than {MostParts} parts of {part.Length} bytes");
                parts.Add(new PartETag(parts.Count + 1, await PartAsync(name, upload, parts.Count + 1, part, filled, cancellationToken)));
                total += filled;
            }

            await CompleteAsync(name, upload, parts, total, cancellationToken);
        }
        catch
        {
            await AbortAsync(name, upload);
            throw;
        }
    }

    /// <returns>The part size in bytes.</returns>
    internal static int PartSize(long? length) =>
        length is null
            ? UnknownPart
            : (int)Math.Clamp(((length.Value / MostParts) + (1 << 20)) >> 20 << 20, SmallestPart, int.MaxValue >> 20 << 20);

    private static string Md5Of(byte[] content, int length) =>
        AmazonS3Util.GenerateMD5ChecksumForStream(new MemoryStream(content, 0, length, false));

    // Uploads an object in one request, without chunked encoding, whose framing some stores keep as if it were content.
    private async Task PutAsync(string name, byte[] content, int length, CancellationToken cancellationToken)
    {
        var request = new PutObjectRequest
        {
            BucketName = Place.Bucket,
            Key = Place.KeyOf(name),
            InputStream = new MemoryStream(content, 0, length, false),
            UseChunkEncoding = false,
            MD5Digest = Md5Of(content, length),
            DisableDefaultChecksumValidation = true,
        };
        await connection.CallAsync($"store {name}", s3 => s3.PutObjectAsync(request, cancellationToken), cancellationToken);
    }

    private async Task<string> BeginAsync(string name, CancellationToken token)
    {
        var request = new InitiateMultipartUploadRequest { BucketName = Place.Bucket, Key = Place.KeyOf(name) };
        return (await connection.CallAsync($"store {name}", s3 => s3.InitiateMultipartUploadAsync(request, token), token)).UploadId;
    }

    private async Task<string> PartAsync(string name, string upload, int number, byte[] content, int length, CancellationToken token)
    {
        var request = new UploadPartRequest
        {
            BucketName = Place.Bucket,
            Key = Place.KeyOf(name),
            UploadId = upload,
            PartNumber = number,
            InputStream = new MemoryStream(content, 0, length, false),
            UseChunkEncoding = false,
            MD5Digest = Md5Of(content, length),
            DisableDefaultChecksumValidation = true,
        };
        return (await connection.CallAsync($"store {name}", s3 => s3.UploadPartAsync(request, token), token)).ETag;
    }

    private async Task CompleteAsync(string name, string upload, List<PartETag> parts, long total, CancellationToken cancellationToken)
    {
        try
        {
            var request = new CompleteMultipartUploadRequest
            {
                BucketName = Place.Bucket,
                Key = Place.KeyOf(name),
                UploadId = upload,
                PartETags = parts,
            };
            await connection.CallAsync(
                $"store {name}",
                s3 => s3.CompleteMultipartUploadAsync(request, cancellationToken),
                cancellationToken
            );
        }
        catch (S3Exception e) when (e.Code == "NoSuchUpload")
        {
            // An earlier attempt may have succeeded although its response was lost, so look for the object. The caller verifies it.
            var request = new GetObjectMetadataRequest { BucketName = Place.Bucket, Key = Place.KeyOf(name) };
            var there = await connection.CallAsync(
                $"find {name}",
                s3 => s3.GetObjectMetadataAsync(request, cancellationToken),
                cancellationToken
            );
            if (there.ContentLength != total)
                throw;
        }
    }

    /// <summary>
    /// Aborts a failed multipart upload, so that the store frees its parts. Errors are ignored so that the original failure surfaces.
    /// </summary>
    private async Task AbortAsync(string name, string upload)
    {
        using var limit = new TimeoutToken(AbortWithin, time, CancellationToken.None);
        try
        {
            await connection.AbortUploadAsync($"abort the upload of {name}", Place.KeyOf(name), upload, limit.Token);
        }
        catch (Exception e) when (e is S3Exception or OperationCanceledException || limit.TimedOut)
        {
            // Ignore the error, because a later upload cleans up the abandoned parts.
        }
    }
}

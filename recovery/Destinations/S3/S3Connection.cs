using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;

namespace Cpctl.Recovery.Destinations.S3;

/// <summary>A connection to an S3 store that translates failures into errors with a remedy.</summary>
internal sealed class S3Connection : IDisposable
{
    private readonly S3HttpClientFactory _http;
    private readonly AmazonS3Client _client;
    private readonly S3ErrorTranslator _errors;

    /// <param name="handler">The connection takes ownership.</param>
    /// <param name="retries">
    /// The number of retries per call, with a backoff of up to twenty seconds. All calls that cpctl makes are safe to repeat.
    /// </param>
    public S3Connection(S3Location location, S3Credentials credentials, HttpMessageHandler handler, int retries)
    {
        Location = location;
        _http = new S3HttpClientFactory(handler);
        _errors = new S3ErrorTranslator(location, credentials);
        _client = new AmazonS3Client(
            credentials.Identity,
            new AmazonS3Config
            {
                ServiceURL = location.Endpoint.AbsoluteUri,
                AuthenticationRegion = location.Region,
                ForcePathStyle = location.PathStyle,
                HttpClientFactory = _http,

                // Turn off FIPS and dual-stack: the endpoint is already chosen, and the AWS SDK rejects them with an explicit endpoint.
                UseFIPSEndpoint = false,
                UseDualstackEndpoint = false,
                RetryMode = RequestRetryMode.Standard,
                MaxErrorRetry = retries,

                // The SDK's quota of retries is shared by the whole process, and three failed calls would use it up.
                ThrottleRetries = false,

                // A fixed mode keeps the SDK from querying the EC2 metadata address, which only exists on AWS.
                DefaultConfigurationMode = DefaultConfigurationMode.Standard,

                // Avoid Amazon's newer checksums, which some S3 servers lack. Uploads are signed with their SHA-256 and read back anyway.
                RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
                ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
            }
        );
    }

    private S3Connection(S3Connection parent, S3Location location) =>
        (Location, _http, _errors, _client) = (location, parent._http, parent._errors, parent._client);

    public S3Location Location { get; }

    /// <summary>Returns a view of this connection for a subfolder. Both share one client, so dispose only one of them.</summary>
    public S3Connection Folder(string name) => new(this, Location with { Prefix = Location.KeyOf(name) });

    /// <summary>Runs one S3 request, with retries for transient failures.</summary>
    /// <param name="purpose">Describes the call in error messages, such as "store b.tar".</param>
    /// <exception cref="S3Exception">The call failed permanently, or the retries ran out.</exception>
    public async Task<T> CallAsync<T>(string purpose, Func<AmazonS3Client, Task<T>> call, CancellationToken cancellationToken)
    {
        try
        {
            return await call(_client);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested && e is not S3Exception)
        {
            if (_errors.TryExplain(purpose, e) is { } explained)
                throw explained;
            throw;
        }
    }

    public Task AbortUploadAsync(string purpose, string key, string upload, CancellationToken cancellationToken)
    {
        var request = new AbortMultipartUploadRequest
        {
            BucketName = Location.Bucket,
            Key = key,
            UploadId = upload,
        };
        return CallAsync(purpose, s3 => s3.AbortMultipartUploadAsync(request, cancellationToken), cancellationToken);
    }

    public void Dispose()
    {
        _client.Dispose();
        _http.Dispose();
    }
}

using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Xml;
using Amazon.Runtime;

namespace Cpctl.Recovery.Destinations.S3;

/// <summary>Translates S3 and network failures into errors for the user.</summary>
internal sealed class S3ErrorTranslator(S3Location location, S3Credentials credentials)
{
    private const string Permissions =
        "s3:ListBucket, s3:GetObject, s3:PutObject, s3:DeleteObject, s3:AbortMultipartUpload and s3:ListBucketMultipartUploads";

    /// <summary>
    /// The phrases by which an error message is recognized as an Object Lock refusal. No error code is reserved for Object Lock. AWS and
    /// Ceph name it in the message; MinIO says WORM.
    /// </summary>
    private static readonly string[] LockWords = ["object lock", "WORM protected", "legal hold", "retention period"];

    private string HostName => location.Endpoint.Authority;

    /// <param name="purpose">Describes the failed call.</param>
    /// <param name="cause">The SDK's exception.</param>
    /// <returns>Null if the cause is neither a store failure nor a network failure.</returns>
    public S3Exception? TryExplain(string purpose, Exception cause)
    {
        var chain = Chain(cause).ToList();
        var (why, remedy) = chain switch
        {
            _ when chain.OfType<AmazonServiceException>().FirstOrDefault(IsAnswer) is { } answer => Refused(answer),
            _ when chain.FirstOrDefault(one => one is HttpRequestException { HttpRequestError: HttpRequestError.ProxyTunnelError })
                    is { } proxy => (proxy.Message, "Check HTTPS_PROXY and HTTP_PROXY, or add the store to NO_PROXY."),
            _ when chain.OfType<AuthenticationException>().LastOrDefault() is { } trust => (
                $"the certificate of {HostName} is not trusted: {trust.Message.TrimEnd('.')}",
                "Add its CA to caBundle, or use the host name in the certificate."
            ),
            _ when chain.OfType<SocketException>().FirstOrDefault() is { } socket => socket.SocketErrorCode
                is SocketError.HostNotFound
                    or SocketError.NoData
                    or SocketError.TryAgain
                ? ($"{location.Endpoint.Host} has no address", "Correct the endpoint or this node's DNS settings.")
                : ($"{HostName} can't be reached: {socket.Message}", "Start the store, or open the network path to it."),
            _ when chain.Any(one => one is OperationCanceledException) => (
                $"{HostName} did not answer in time",
                "Check the store and the network path to it."
            ),
            _ when chain.FirstOrDefault(one => one is HttpRequestException or IOException) is { } broken => (
                $"the connection to {HostName} broke: {broken.Message}",
                "Check the store and the network path to it."
            ),
            _ when cause is AmazonClientException or XmlException or FormatException or OverflowException or ArgumentException => (
                $"{HostName} answers, but not like an S3 store",
                "Correct the endpoint: the host and the port of the S3 API."
            ),
            _ => (null, null),
        };
        return why is null
            ? null
            : new S3Exception($"can't {purpose} at {location}", why, remedy!, cause)
            {
                Code = (cause as AmazonServiceException)?.ErrorCode ?? "",
                IsUnreachable = !chain.OfType<AmazonServiceException>().Any(IsAnswer),
                IsLocked = LockWords.Any(word => cause.Message.Contains(word, StringComparison.OrdinalIgnoreCase)),
            };
    }

    private (string? Why, string? Remedy) Refused(AmazonServiceException answer) =>
        CodeOf(answer) switch
        {
            "InvalidAccessKeyId" => (
                $"the store does not know the access key ({HostName})",
                $"Correct the access key in {credentials.Source}. A temporary key also needs its session token."
            ),
            "ExpiredToken" or "InvalidToken" or "TokenRefreshRequired" => (
                "the session token has expired or is not valid",
                $"Renew the temporary credentials in {credentials.Source}."
            ),
            "SignatureDoesNotMatch" => (
                "access key and secret do not belong together, or the store does not know the key",
                $"Correct both in {credentials.Source}."
            ),
            "AccessDenied" or "AllAccessDisabled" => (
                $"the access key has no permission for this ({answer.Message})",
                $"Grant it {Permissions}. The key is from {credentials.Source}."
            ),
            "NoSuchBucket" => ($"there is no bucket {location.Bucket}", "Create it, or correct the bucket's name or pathStyle."),
            "NoSuchKey" => ("it does not exist", "`cpctl backup list` lists the existing bundles."),
            "RequestTimeTooSkewed" => (
                "the clocks of this machine and the store differ too much",
                "Synchronize both with NTP; `timedatectl` shows the state of this machine."
            ),
            "PermanentRedirect" or "AuthorizationHeaderMalformed" or "IllegalLocationConstraintException" or "TemporaryRedirect" => (
                $"the bucket is in another region than {location.Region}, or at another endpoint ({answer.Message})",
                "Correct the region or the endpoint."
            ),
            "QuotaExceeded" or "XMinioStorageFull" or "InsufficientStorage" or "EntityTooLarge" => (
                $"the store is full ({answer.Message})",
                "Free space there, raise the quota, or keep fewer backups with a stricter retention."
            ),
            var code => ($"{answer.Message} ({code})", "Check the log of the store."),
        };

    /// <summary>
    /// Returns the S3 error code of a response. If the store sent none, the SDK puts the name of the HTTP status in its place; this method
    /// then derives a code from the status.
    /// </summary>
    private static string CodeOf(AmazonServiceException answer) =>
        answer switch
        {
            { ErrorCode: { Length: > 0 } code } when code != answer.StatusCode.ToString() => code,
            { StatusCode: HttpStatusCode.Forbidden or HttpStatusCode.Unauthorized } => "AccessDenied",
            { StatusCode: HttpStatusCode.Moved or HttpStatusCode.RedirectKeepVerb or HttpStatusCode.PermanentRedirect } =>
                "PermanentRedirect",
            { StatusCode: HttpStatusCode.InsufficientStorage } => "InsufficientStorage",
            _ => $"status {(int)answer.StatusCode}",
        };

    /// <summary>Whether the store responded. The SDK also wraps connection failures in this exception type, but without a status.</summary>
    private static bool IsAnswer(AmazonServiceException exception) => exception.StatusCode != default;

    /// <summary>Returns an exception and all its inner exceptions.</summary>
    internal static IEnumerable<Exception> Chain(Exception cause)
    {
        for (var one = cause; one is not null; one = one.InnerException)
            yield return one;
    }
}

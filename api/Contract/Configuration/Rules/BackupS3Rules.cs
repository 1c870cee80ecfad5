using System.Net;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Validates an S3 destination: the bucket must be addressable as configured, and unencrypted backups require https.</summary>
internal static class BackupS3Rules
{
    public static IEnumerable<ConfigProblem> Check(string path, S3Settings s3, bool plaintext)
    {
        if (!Uri.TryCreate(s3.Endpoint, UriKind.Absolute, out var endpoint))
        {
            yield return new ConfigProblem(
                $"{path}.endpoint",
                $"{s3.Endpoint} is not a valid address",
                "it has no recognisable host and port",
                "Use an address such as https://s3.example.org or https://10.0.0.9:9000."
            );
            yield break;
        }

        var secure = endpoint.Scheme == Uri.UriSchemeHttps;
        if (plaintext && !secure)
        {
            yield return new ConfigProblem(
                $"{path}.endpoint",
                "unencrypted bundles would be sent over http",
                "whoever reads the traffic gets every Secret and the private keys of all CAs",
                "Use https, or set recipients and remove plaintext."
            );
        }

        if (s3.Prefix?.Split('/').Any(part => part is "." or "..") == true)
        {
            yield return new ConfigProblem(
                $"{path}.prefix",
                $"{s3.Prefix} is not the shortest way there",
                "\".\" and \"..\" are not folders in a bucket",
                "Write it without them."
            );
        }

        if (!s3.PathStyle && VirtualHostProblem(s3.Bucket, endpoint) is { } why)
            yield return new ConfigProblem($"{path}.pathStyle", $"{s3.Bucket}.{endpoint.Host} can't be used", why, "Set pathStyle: true.");

        if (s3.CaBundle is { Length: > 0 } pem && (!secure || !PemCertificates.AreIn(pem)))
        {
            yield return secure
                ? new ConfigProblem(
                    $"{path}.caBundle",
                    "contains no readable certificate",
                    "it is needed to verify the store's certificate",
                    "Paste the complete file, including its BEGIN and END lines."
                )
                : new ConfigProblem(
                    $"{path}.caBundle",
                    "has no effect",
                    "http uses no certificates",
                    "Use https in the endpoint, or remove caBundle."
                );
        }
    }

    private static string? VirtualHostProblem(string bucket, Uri endpoint) =>
        IPAddress.TryParse(endpoint.IdnHost, out _) ? "an IP address can't have subdomains"
        : bucket.Contains('.', StringComparison.Ordinal) && endpoint.Scheme == Uri.UriSchemeHttps
            ? "a wildcard certificate does not cover a bucket name with dots"
        : null;
}

using Amazon.Runtime;

namespace Cpctl.Recovery.Destinations.S3;

/// <summary>The credentials that sign requests to a store.</summary>
/// <param name="identity">A fixed key, or temporary credentials that renew themselves.</param>
/// <param name="source">Where the credentials come from, for messages.</param>
internal sealed class S3Credentials(AWSCredentials identity, string source)
{
    public S3Credentials(string accessKeyId, string secretAccessKey, string source, string? sessionToken = null)
        : this(
            sessionToken is null
                ? new BasicAWSCredentials(accessKeyId, secretAccessKey)
                : new SessionAWSCredentials(accessKeyId, secretAccessKey, sessionToken),
            source
        ) { }

    internal AWSCredentials Identity => identity;

    internal string Source => source;

    public override string ToString() => source;
}

using Amazon.Runtime;
using Amazon.Runtime.SharedInterfaces;
using Amazon.SecurityToken;

namespace Cpctl.Recovery.Destinations.S3;

/// <summary>
/// AWS credentials obtained by assuming a role through STS. The SDK's own classes create their STS client by reflection, which Native AOT
/// lacks. The SDK's hook for supplying a client is no alternative, because it does not receive the source credentials.
/// </summary>
/// <param name="source">Signs the request to STS.</param>
/// <param name="region">The region of STS, unless an endpoint is configured.</param>
/// <param name="authorities">Trusted CAs as PEM; null for the system's.</param>
/// <param name="assume">Sends the request to STS.</param>
internal sealed class AssumedRoleCredentials(
    AWSCredentials source,
    string region,
    string? authorities,
    Func<ICoreAmazonSTS, Task<AssumeRoleImmutableCredentials>> assume
) : RefreshingAWSCredentials
{
    // The SDK calls this for role chaining, when it signs the request for another role with these credentials.
    protected override CredentialsRefreshState GenerateNewCredentials() => GenerateNewCredentialsAsync().GetAwaiter().GetResult();

    protected override async Task<CredentialsRefreshState> GenerateNewCredentialsAsync()
    {
        using var http = new S3HttpClientFactory(S3HttpClientFactory.Handler(authorities));
        using var sts = new AmazonSecurityTokenServiceClient(
            source,
            new AmazonSecurityTokenServiceConfig
            {
                RegionEndpoint = Amazon.RegionEndpoint.GetBySystemName(region),
                AuthenticationRegion = region,
                HttpClientFactory = http,
                DefaultConfigurationMode = DefaultConfigurationMode.Standard,
            }
        );
        var assumed = await assume(sts);
        return new CredentialsRefreshState(assumed, assumed.Expiration);
    }
}

using System.Diagnostics;
using System.Runtime.CompilerServices;
using Amazon;
using Amazon.Runtime;
using Amazon.Runtime.Credentials;
using Amazon.RuntimeDependencies;
using Amazon.SSO;
using Amazon.SSOOIDC;

namespace Cpctl.Recovery.Destinations.S3;

/// <summary>Finds AWS credentials in the SDK's order: environment, web identity, profile, container role, EC2 instance role.</summary>
/// <param name="authorities">The CAs (PEM) to trust for AWS's STS and SSO endpoints; null for the system's.</param>
internal sealed class AwsCredentialChain(string? authorities)
{
    private const string InstanceRole = "the role of this instance";

    /// <summary>Fetches the credentials up front, so that a credential failure is not reported as a failure of the S3 server.</summary>
    /// <param name="regionOf">Chooses the region; its argument is true if the credentials come from the instance's metadata.</param>
    public async Task<(S3Credentials Credentials, string Region)> ResolveAsync(
        Func<bool, string> regionOf,
        CancellationToken cancellationToken
    )
    {
        // Run on another thread, because the AWS SDK queries the metadata service synchronously and can't be cancelled.
        var (credentials, region) = await Task.Run(() => Resolve(regionOf), cancellationToken).WaitAsync(cancellationToken);
        await credentials.Identity.GetCredentialsAsync().WaitAsync(cancellationToken);
        return (credentials, region);
    }

    private (S3Credentials Credentials, string Region) Resolve(Func<bool, string> regionOf)
    {
        RegisterSingleSignOn();
        using var resolver = new DefaultAWSCredentialsIdentityResolver();
        var found = resolver.ResolveIdentity(clientConfig: null);
        var source = SourceOf(found);
        var region = regionOf(source == InstanceRole);
        return (new S3Credentials(Adapt(found, region), source), region);
    }

    private static string SourceOf(AWSCredentials found) =>
        found switch
        {
            EnvironmentVariablesAWSCredentials => "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY",
            AssumeRoleAWSCredentials role => $"role {role.RoleArn}",
            AssumeRoleWithWebIdentityCredentials role => $"role {role.RoleArn}",
            GenericContainerCredentials => "the role of this container",
            BasicAWSCredentials or SessionAWSCredentials or ProcessAWSCredentials or SSOAWSCredentials or LoginAWSCredentials =>
                $"AWS profile {DefaultAWSCredentialsIdentityResolver.GetProfileName()}",

            // Treat any other credential type as the EC2 instance role, whose class in the AWS SDK is internal.
            _ => InstanceRole,
        };

    private AWSCredentials Adapt(AWSCredentials found, string region)
    {
        // Use an absolute path: the AWS SDK starts plain "sh", which .NET looks for in the current directory before PATH.
        if (found is ProcessAWSCredentials process)
            StartInfoOf(process).FileName = "/bin/sh";
        return found switch
        {
            AssumeRoleAWSCredentials role => new AssumedRoleCredentials(Adapt(role.SourceCredentials, region), region, authorities, sts =>
                sts.CredentialsFromAssumeRoleAuthenticationAsync(role.RoleArn, role.RoleSessionName, role.Options)
            ),
            AssumeRoleWithWebIdentityCredentials role => new AssumedRoleCredentials(
                new AnonymousAWSCredentials(),
                region,
                authorities,
                async sts =>
                    await sts.CredentialsFromAssumeRoleWithWebIdentityAuthenticationAsync(
                        (await File.ReadAllTextAsync(role.WebIdentityTokenFile, CancellationToken.None)).Trim(),
                        role.RoleArn,
                        role.RoleSessionName,
                        new AssumeRoleWithWebIdentityCredentialsOptions()
                    )
            ),
            _ => found,
        };
    }

    /// <summary>Registers factories for the AWS single sign-on clients, which the SDK would otherwise create by reflection.</summary>
    private void RegisterSingleSignOn()
    {
        var registry = GlobalRuntimeDependencyRegistry.Instance;
        registry.RegisterSSOClient(context => new AmazonSSOClient(
            new AnonymousAWSCredentials(),
            Configure<AmazonSSOConfig>(context.SSOClientContextData.Region)
        ));
        registry.RegisterSSOOIDCClient(context => new AmazonSSOOIDCClient(
            new AnonymousAWSCredentials(),
            Configure<AmazonSSOOIDCConfig>(context.SSOOIDCClientContextData.Region)
        ));
    }

    private T Configure<T>(RegionEndpoint region)
        where T : ClientConfig, new() =>
        new()
        {
            RegionEndpoint = region,
            HttpClientFactory = new S3HttpClientFactory(S3HttpClientFactory.Handler(authorities)),
            DefaultConfigurationMode = DefaultConfigurationMode.Standard,
        };

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_processStartInfo")]
    private static extern ref ProcessStartInfo StartInfoOf(ProcessAWSCredentials credentials);
}

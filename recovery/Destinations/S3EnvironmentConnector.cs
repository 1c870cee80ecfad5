using System.Text.RegularExpressions;
using Amazon;
using Amazon.Runtime;
using Amazon.Runtime.Endpoints;
using Amazon.S3;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Recovery.Destinations.S3;

namespace Cpctl.Recovery.Destinations;

/// <summary>Opens an S3 store with the environment variables, configuration files and roles that AWS' own tools use.</summary>
internal static partial class S3EnvironmentConnector
{
    public const string Endpoint = "AWS_ENDPOINT_URL";
    public const string AccessKeyId = "AWS_ACCESS_KEY_ID";
    public const string SecretAccessKey = "AWS_SECRET_ACCESS_KEY";

    private const string AuthoritiesFile = "AWS_CA_BUNDLE";

    private static readonly string[] StoreVariables = [Endpoint, "AWS_ENDPOINT_URL_S3", "AWS_PROFILE", "AWS_REGION", "AWS_DEFAULT_REGION"];

    public static bool HasAccessKey => Variable(AccessKeyId) is not null;

    /// <summary>Whether an AWS environment variable selects the S3 store to use.</summary>
    public static bool NamesStore => StoreVariables.Any(name => Variable(name) is not null);

    /// <summary>Matches the SDK's quotation of a credentials file line that it can't parse. The line may be a secret.</summary>
    [GeneratedRegex(":<.*> in file", RegexOptions.NonBacktracking | RegexOptions.Singleline)]
    private static partial Regex QuotedLine { get; }

    /// <summary>
    /// Matches the part of an AWS SDK error that says what is wrong with a profile. The full error lists every credential source that
    /// failed.
    /// </summary>
    [GeneratedRegex("(?:The profile|Error reading|Credential source).*", RegexOptions.NonBacktracking)]
    private static partial Regex ProfileProblem { get; }

    /// <exception cref="CpctlException">Exit code 2: the settings are incomplete or refused. 4: a server is unreachable.</exception>
    public static Task<S3Destination> OpenAsync(string bucket, string prefix, TimeProvider time, CancellationToken cancellationToken) =>
        ExplainAsync(async () =>
        {
            // Reject an access key without its secret, because the AWS SDK would skip it and silently use another identity.
            if (HasAccessKey && (Variable(SecretAccessKey) ?? Variable("AWS_SECRET_KEY")) is null)
                throw Unusable(AccessKeyId, $"{SecretAccessKey} is not set", $"Set {SecretAccessKey} too.");
            var (endpoint, authorities) = (ConfiguredEndpoint(), ReadAuthorities());

            // Ask EC2's metadata service for the region only on EC2 or for Amazon S3: elsewhere it times out, and no region is needed.
            var (credentials, region) = await new AwsCredentialChain(authorities).ResolveAsync(
                isInstance => Region(askInstance: isInstance || endpoint is null),
                cancellationToken
            );
            var location = new S3Location(endpoint ?? EndpointOf(region), bucket, prefix, region, PathStyle: endpoint is not null);
            return new S3Destination(location, credentials, authorities, time);
        });

    /// <summary>
    /// Opens the S3 store that the spec describes. Broken AWS configuration files on this machine can make it fail even if credentials are
    /// given, because the SDK always reads those files.
    /// </summary>
    /// <param name="credentials">The S3 credentials; null to use this machine's.</param>
    /// <param name="authorities">The CAs, as PEM, that verify the store's certificate; null for the system's.</param>
    /// <exception cref="CpctlException">Exit code 2: credentials are missing or refused. 4: their source is unreachable.</exception>
    public static Task<S3Destination> OpenAsync(
        S3Location location,
        S3Credentials? credentials,
        string? authorities,
        TimeProvider time,
        CancellationToken cancellationToken
    ) =>
        ExplainAsync(async () =>
        {
            credentials ??= (
                await new AwsCredentialChain(ReadAuthorities()).ResolveAsync(_ => location.Region, cancellationToken)
            ).Credentials;
            return new S3Destination(location, credentials, authorities, time);
        });

    /// <summary>The URL of Amazon S3 in a region.</summary>
    internal static Uri EndpointOf(string region) =>
        new(
            new AmazonS3Config { RegionEndpoint = RegionEndpoint.GetBySystemName(region) }
                .DetermineServiceOperationEndpoint(new ServiceOperationEndpointParameters(new Amazon.S3.Model.ListBucketsRequest()))
                .URL
        );

    // Finds the AWS region. Like the AWS CLI, and unlike the SDK for .NET, it also reads AWS_DEFAULT_REGION.
    private static string Region(bool askInstance) =>
        Variable("AWS_REGION")
        ?? Variable("AWS_DEFAULT_REGION")
        ?? FallbackRegionFactory.GetRegionEndpoint(askInstance)?.SystemName
        ?? "us-east-1";

    private static Uri? ConfiguredEndpoint() =>
        new AmazonS3Config().ServiceURL is not { Length: > 0 } text ? null
        : Uri.TryCreate(text, UriKind.Absolute, out var uri) && uri.Scheme is "http" or "https" ? uri
        : throw Unusable(Endpoint, "it is not an http or https address", "Use an address such as https://s3.example.org.");

    private static string? ReadAuthorities()
    {
        const string Remedy = "Specify a PEM file.";
        if (Variable(AuthoritiesFile) is not { } file)
            return null;
        try
        {
            var pem = File.ReadAllText(file);
            return PemCertificates.AreIn(pem) ? pem : throw Unusable(AuthoritiesFile, "it contains no readable certificate", Remedy);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Unusable(AuthoritiesFile, e.Message, Remedy);
        }
    }

    /// <summary>
    /// Runs <paramref name="work"/> and reports its exceptions as a problem with this machine's AWS settings. The SDK's credential
    /// providers throw many exception types, and none of them means a bug in cpctl.
    /// </summary>
    private static async Task<T> ExplainAsync<T>(Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (Exception e) when (e is not (CpctlException or OperationCanceledException { InnerException: null }))
        {
            var causes = S3ErrorTranslator.Chain(e).ToList();
            throw new CpctlException(
                causes.Any(cause => cause is HttpRequestException or TimeoutException) ? ExitCode.Unreachable : ExitCode.BadInput,
                "the AWS settings of this machine can't be used",
                QuotedLine.Replace(Why(causes), " in file").ReplaceLineEndings(" ").TrimEnd(' ', '.'),
                $"Set {AccessKeyId} and {SecretAccessKey}, correct the profile (AWS_PROFILE, ~/.aws), or give this machine a role. "
                    + $"For a store other than Amazon's, set {Endpoint}."
            );
        }
    }

    private static string Why(List<Exception> causes) =>
        causes[0].Message is var all && all.StartsWith("Failed to resolve AWS credentials", StringComparison.Ordinal)
            ? $"no credentials were found in variables, in a profile, or as a role of this machine. {ProfileProblem.Match(all).Value}"
            : string.Join(
                ": ",
                causes.Where(cause => cause is not TypeInitializationException).Select(cause => cause.Message.TrimEnd('.'))
            );

    private static string? Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;

    private static CpctlException Unusable(string variable, string why, string remedy) =>
        new(ExitCode.BadInput, $"{variable} can't be used", why, remedy);
}

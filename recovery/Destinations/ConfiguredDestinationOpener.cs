using System.Text;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.Recovery.Destinations.S3;

namespace Cpctl.Recovery.Destinations;

/// <summary>Opens the destination that spec.backup.destination describes.</summary>
internal static class ConfiguredDestinationOpener
{
    private const string AccessKey = "accessKeyID";
    private const string SecretKey = "secretAccessKey";

    /// <summary>
    /// Opens the backup directory or bucket. Credentials are read on every call and never cached, so a changed Secret takes effect on the
    /// next use.
    /// </summary>
    /// <exception cref="InvalidDataException">The spec has no destination.</exception>
    /// <exception cref="CpctlException">Exit code 2: the credentials are missing or incomplete.</exception>
    public static Task<IBackupDestination> OpenAsync(
        BackupDestination spec,
        IKubernetesClient client,
        TimeProvider time,
        CancellationToken cancellationToken
    ) =>
        OpenAsync(
            spec,
            name => client.TryGetAsync(ResourceTypes.Secrets, WellKnownNames.SystemNamespace, name, cancellationToken),
            time,
            cancellationToken
        );

    /// <param name="findSecret">Returns the Secret with a name in cpctl's namespace, or null.</param>
    public static async Task<IBackupDestination> OpenAsync(
        BackupDestination spec,
        Func<string, Task<Secret?>> findSecret,
        TimeProvider time,
        CancellationToken cancellationToken
    ) =>
        spec switch
        {
            { Directory: { } directory } => new DirectoryDestination(directory),
            { S3: { } s3 } => await S3EnvironmentConnector.OpenAsync(
                LocationOf(s3),
                s3.CredentialsSecret is { Name: var name } ? CredentialsOf(await findSecret(name), name) : null,
                s3.CaBundle,
                time,
                cancellationToken
            ),
            _ => throw new InvalidDataException("spec.backup.destination is empty"),
        };

    /// <param name="secret">Null if the Secret does not exist.</param>
    internal static S3Credentials CredentialsOf(Secret? secret, string name)
    {
        var source = $"Secret {WellKnownNames.SystemNamespace}/{name}";
        return secret is null
            ? throw Unusable(name, $"there is no {source}")
            : new S3Credentials(Required(AccessKey), Required(SecretKey), source, Text("sessionToken"));

        string Required(string key) => Text(key) ?? throw Unusable(name, $"{source} has no {key}");

        string? Text(string key) =>
            Encoding.UTF8.GetString(secret.Data?.GetValueOrDefault(key) ?? []).Trim() is { Length: > 0 } text ? text : null;
    }

    private static S3Location LocationOf(S3Settings s3) => new(new Uri(s3.Endpoint), s3.Bucket, s3.Prefix ?? "", s3.Region, s3.PathStyle);

    private static CpctlException Unusable(string name, string why) =>
        new(
            ExitCode.BadInput,
            "the store's credentials can't be read",
            why,
            $"`kubectl -n {WellKnownNames.SystemNamespace} create secret generic {name} "
                + $"--from-literal={AccessKey}=… --from-literal={SecretKey}=…` creates it."
        );
}

using System.Text;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Cpctl.Pki.Joining;
using Cpctl.Recovery.Destinations.S3;

namespace Cpctl.Recovery.Destinations;

/// <summary>spec.backup.destination as it is used.</summary>
internal static class ConfiguredDestination
{
    private const string AccessKey = "accessKeyID";
    private const string SecretKey = "secretAccessKey";

    /// <summary>Credentials are read now, and kept nowhere: a Secret that was changed counts the next time.</summary>
    /// <exception cref="InvalidDataException">It names no place.</exception>
    /// <exception cref="CpctlException">Bad input (2): the credentials are missing or incomplete.</exception>
    public static async Task<IBackupDestination> OpenAsync(
        BackupDestination spec,
        IKubernetesClient client,
        TimeProvider time,
        CancellationToken cancellationToken
    ) =>
        spec switch
        {
            { Directory: { } directory } => new DirectoryDestination(directory),
            { S3: { } s3 } => await S3Environment.OpenAsync(
                LocationOf(s3),
                s3.CredentialsSecret is { Name: var name }
                    ? CredentialsOf(
                        await client.TryGetAsync(ResourceTypes.Secrets, ClusterNames.SystemNamespace, name, cancellationToken),
                        name
                    )
                    : null,
                s3.CaBundle,
                time,
                cancellationToken
            ),
            _ => throw new InvalidDataException("spec.backup.destination is empty"),
        };

    /// <param name="secret">Null when it is not there.</param>
    /// <param name="name">Of it.</param>
    internal static S3Credentials CredentialsOf(Secret? secret, string name)
    {
        var source = $"Secret {ClusterNames.SystemNamespace}/{name}";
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
            $"`kubectl -n {ClusterNames.SystemNamespace} create secret generic {name} "
                + $"--from-literal={AccessKey}=… --from-literal={SecretKey}=…` creates it."
        );
}

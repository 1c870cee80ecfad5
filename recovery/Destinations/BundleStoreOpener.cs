using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Recovery.Destinations;

/// <summary>Opens a location of backups as a user writes it: a directory, or s3://BUCKET[/PREFIX].</summary>
public sealed class BundleStoreOpener(BackupOpenDependencies access)
{
    private const string Scheme = "s3://";

    public static bool IsBucket(string? place) => place?.StartsWith(Scheme, StringComparison.Ordinal) == true;

    /// <summary>Splits a bundle's path or URL into its location and its file name.</summary>
    public static (string Place, string Name) Split(string bundle)
    {
        var path = IsBucket(bundle) ? bundle : Path.GetFullPath(bundle);
        var slash = path.LastIndexOf('/');
        return (slash == 0 ? "/" : path[..slash], path[(slash + 1)..]);
    }

    /// <summary>
    /// Opens the backup store in a directory or S3 bucket. The bucket in the cluster's spec.backup is opened with the cluster's
    /// credentials, unless AWS_ACCESS_KEY_ID is set. Any other bucket is opened with this machine's AWS settings.
    /// </summary>
    /// <exception cref="CpctlException">Exit code 2: there are no settings for the bucket.</exception>
    public async Task<BundleStore> OpenAsync(string place, CancellationToken cancellationToken)
    {
        if (!IsBucket(place))
            return new BundleStore(new DirectoryDestination(place));
        if (access.OpenBucket is { } open)
            return await open(place, cancellationToken);
        var parts = place[Scheme.Length..].Split('/', 2);
        var (bucket, prefix) = (parts[0], parts.Length == 1 ? "" : parts[1].Trim('/'));
        if (bucket.Length == 0)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"{place} does not name a bucket",
                "the bucket name follows s3://",
                "Write it as s3://BUCKET or s3://BUCKET/PREFIX."
            );
        }
        if (S3EnvironmentConnector.HasAccessKey)
            return new BundleStore(await S3EnvironmentConnector.OpenAsync(bucket, prefix, access.Services.Time, cancellationToken));
        var (backup, failure) = await AskClusterAsync(cancellationToken);
        var ofBucket = backup?.Destinations().Where(one => one.S3?.Bucket == bucket).MaxBy(one => (one.S3!.Prefix ?? "") == prefix);
        if (ofBucket is { S3: not null } destination)
            return await OpenAsync(destination with { S3 = destination.S3 with { Prefix = prefix } }, cancellationToken);
        var why = failure is null ? "spec.backup.destination names another place" : $"the cluster can't be asked: {failure.Why}";

        // Without settings, do not guess AWS: the cluster may use a private S3 server, and a stranger may own that bucket name on AWS.
        if (failure is { Code: not ExitCode.BadInput } && !S3EnvironmentConnector.NamesStore)
        {
            throw new CpctlException(
                failure.Code,
                $"there are no settings for {place}",
                why,
                $"Set AWS_PROFILE, AWS_REGION or {S3EnvironmentConnector.Endpoint} to use the AWS settings of this machine.",
                failure
            );
        }

        try
        {
            return new BundleStore(await S3EnvironmentConnector.OpenAsync(bucket, prefix, access.Services.Time, cancellationToken));
        }
        catch (CpctlException e)
        {
            var code = failure?.Code == ExitCode.Unreachable ? failure.Code : e.Code;
            throw new CpctlException(code, $"there are no settings for {place}", $"{e.Message}; and {why}", e.Remedy, e);
        }
    }

    public async Task<BundleStore> OpenAsync(BackupDestination destination, CancellationToken cancellationToken)
    {
        using var client = access.Connect();
        return new BundleStore(
            await ApiErrorTranslator.ExplainAsync(() =>
                ConfiguredDestinationOpener.OpenAsync(destination, client, access.Services.Time, cancellationToken)
            )
        );
    }

    /// <summary>Fetches the cluster's ControlPlane, whose spec.backup says where backups are stored.</summary>
    public async Task<ControlPlane> ConfiguredAsync(CancellationToken cancellationToken)
    {
        using var client = access.Connect();
        return await ApiErrorTranslator.ExplainAsync(() =>
            client.GetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken)
        );
    }

    private async Task<(BackupSpec? Backup, CpctlException? Failure)> AskClusterAsync(CancellationToken cancellationToken)
    {
        try
        {
            return ((await ConfiguredAsync(cancellationToken)).Spec.Backup, null);
        }
        catch (CpctlException e)
        {
            return (null, e);
        }
    }
}

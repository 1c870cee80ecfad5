using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Cpctl.Recovery.Bundles;

namespace Cpctl.Recovery.Destinations;

/// <summary>Where bundles are, as a person names it: a directory, or s3://BUCKET[/PREFIX].</summary>
public sealed class BundlePlaces(BackupAccess access)
{
    private const string Scheme = "s3://";

    public static bool IsBucket(string place) => place.StartsWith(Scheme, StringComparison.Ordinal);

    /// <summary>Of a bundle: its place, and its name there.</summary>
    public static (string Place, string Name) Split(string bundle)
    {
        var path = IsBucket(bundle) ? bundle : Path.GetFullPath(bundle);
        var slash = path.LastIndexOf('/');
        return (slash == 0 ? "/" : path[..slash], path[(slash + 1)..]);
    }

    /// <summary>
    /// A bucket is asked with credentials of the environment, as other tools for S3 use them, or else as the cluster does that is
    /// configured for it.
    /// </summary>
    /// <exception cref="CpctlException">Bad input (2): nothing tells how the bucket is reached.</exception>
    public async Task<BundleStore> OpenAsync(string place, CancellationToken cancellationToken)
    {
        if (!IsBucket(place))
            return new BundleStore(new DirectoryDestination(place));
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
        if (S3Environment.TryRead() is { } environment)
            return new BundleStore(environment.Open(bucket, prefix, access.Services.Time));
        var destination = (await AskedAsync(place, cancellationToken))?.Destination;
        return destination?.S3?.Bucket == bucket
            ? await OpenAsync(destination with { S3 = destination.S3 with { Prefix = prefix } }, cancellationToken)
            : throw Unknown(place, ExitCode.BadInput, "spec.backup.destination of the cluster names another place", null);
    }

    public async Task<BundleStore> OpenAsync(BackupDestination destination, CancellationToken cancellationToken)
    {
        using var client = access.Connect();
        return new BundleStore(
            await ClusterErrors.ExplainAsync(() =>
                ConfiguredDestination.OpenAsync(destination, client, access.Services.Time, cancellationToken)
            )
        );
    }

    /// <summary>The ControlPlane of the cluster, which says in spec.backup where bundles go.</summary>
    public async Task<ControlPlane> ConfiguredAsync(CancellationToken cancellationToken)
    {
        using var client = access.Connect();
        return await ClusterErrors.ExplainAsync(() =>
            client.GetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken)
        );
    }

    private async Task<BackupSpec?> AskedAsync(string place, CancellationToken cancellationToken)
    {
        try
        {
            return (await ConfiguredAsync(cancellationToken)).Spec.Backup;
        }
        catch (CpctlException e)
        {
            throw Unknown(place, e.Code, $"the cluster can't be asked: {e.Why}", e);
        }
    }

    private static CpctlException Unknown(string place, ExitCode code, string why, Exception? cause) =>
        new(
            code,
            $"there are no settings for {place}",
            $"{S3Environment.AccessKeyId} is not set, and {why}",
            $"Set {S3Environment.Endpoint}, {S3Environment.AccessKeyId} and {S3Environment.SecretAccessKey}.",
            cause
        );
}

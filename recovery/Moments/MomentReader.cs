using Cpctl.Api.Contract;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Reading;

namespace Cpctl.Recovery.Moments;

/// <summary>Opens a cluster's backup as of a moment.</summary>
internal static class MomentReader
{
    /// <exception cref="CpctlException">
    /// Bad input (2): nothing is stored for the moment, or no key was given. Failed (1): the bundle or a segment is damaged or missing.
    /// </exception>
    public static async Task<OpenedBundle> OpenAsync(BackupAccess access, BackupSource source, CancellationToken cancellationToken)
    {
        if (source.At is null && PastLocation.IsBundle(source.Location))
            return await ReadableBackup.OpenAsync(access, source.Location, source.Identities, cancellationToken);

        var moment = source.At is null ? Moment.Latest : Moment.Parse(source.At, access.Services.Time);
        using var location = await PastLocation.OpenAsync(access, source, cancellationToken);
        var anchor = location.Past.Choose(moment);
        var (bundle, chain) = await location.OpenAsync(anchor, cancellationToken);
        try
        {
            return await BackupErrors.ExplainAsync(location.NameOf(anchor), async () =>
            {
                await MomentFold.RunAsync(bundle, chain, moment, source.At ?? "latest", Path.GetTempPath(), cancellationToken);
                return bundle;
            });
        }
        catch
        {
            bundle.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Returns the moment for a restore that may be unfinished. "latest" and "10m ago" then mean what they meant at first.
    /// </summary>
    /// <param name="begun">The <see cref="OpenedBundle.Display"/> of the unfinished restore; null if there is none.</param>
    public static string Resumed(string at, string? begun) =>
        Moment.IsMoving(at) && begun?.Split(' ') is ["revision", var revision, ..] ? revision : at;
}

/// <summary>A backup as a user names it.</summary>
/// <param name="Location">A bundle, a directory, or s3://BUCKET[/PREFIX].</param>
/// <param name="At">A time, a revision or "latest"; null for the bundle as it is, or the latest moment of a directory or a bucket.</param>
/// <param name="Identities">The key files to try.</param>
public sealed record BackupSource(string Location, string? At, IReadOnlyList<string> Identities);

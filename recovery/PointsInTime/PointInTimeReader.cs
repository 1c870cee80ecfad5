using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Reading;

namespace Cpctl.Recovery.PointsInTime;

/// <summary>Opens a cluster's backup at a given point in time.</summary>
internal static class PointInTimeReader
{
    /// <exception cref="CpctlException">
    /// Exit code 2: nothing is stored for the point in time, or no key was given. Exit code 1: the bundle or a segment is damaged or
    /// missing. Exit code 3: the backups of several etcd clusters cover the point in time.
    /// </exception>
    public static async Task<OpenedBundle> OpenAsync(
        BackupOpenDependencies access,
        BackupSource source,
        CancellationToken cancellationToken
    )
    {
        if (source.At is null && BackupRepository.IsBundle(source.Location))
            return await BackupFileOpener.OpenAsync(access, source.Location, source.Identities, cancellationToken);

        var pointInTime = source.At is null ? PointInTime.Latest : source.PointInTimeOf(source.At, access.Services.Time);
        pointInTime = pointInTime with { IsOfLastHistory = source.ResumesLatest };
        using var location = await BackupRepository.OpenAsync(access, source, cancellationToken);

        // The loop ends because each iteration either returns or skips one file.
        while (location.Past.Best(pointInTime) is { } baseBackup)
        {
            if (await location.TryOpenAsync(baseBackup, cancellationToken) is not var (bundle, chain))
                continue;

            var isChosen = false;
            try
            {
                isChosen = await BackupErrorTranslator.ExplainAsync(location.NameOf(baseBackup), async () =>
                {
                    await SegmentReplay.RunAsync(bundle, chain, pointInTime, source.At ?? "latest", Path.GetTempPath(), cancellationToken);
                    return await ConfirmAsync(location, baseBackup with { End = chain.End }, chain, pointInTime, cancellationToken);
                });
                if (!isChosen)
                    continue;

                string?[] parts =
                [
                    bundle.Moment!.Derivation,
                    Superseded(location.Past, baseBackup, pointInTime),
                    location.Skipped.Text,
                    PassedOver(location, baseBackup with { End = chain.End }, chain, pointInTime),
                ];
                bundle.Advance(
                    bundle.Snapshot,
                    bundle.Signers,
                    bundle.Moment with
                    {
                        Derivation = string.Join("; ", parts.OfType<string>()),
                    }
                );
                return bundle;
            }
            finally
            {
                if (!isChosen)
                    bundle.Dispose();
            }
        }

        throw location.Failures.FirstOrDefault(failure => failure.Bundle.IsVerified).Error ?? location.Past.BeginsLater(pointInTime);
    }

    /// <summary>
    /// Returns the point in time to restore. When a restore resumes, "latest" and "10m ago" mean what they did at its start.
    /// </summary>
    /// <param name="begun">The <see cref="OpenedBundle.Display"/> of the unfinished restore; null if there is none.</param>
    public static string Resumed(string at, string? begun) =>
        PointInTime.IsRelative(at) && begun?.Split(' ') is ["revision", var revision, ..] ? revision : at;

    /// <summary>Returns the backup source with its point in time replaced by that from <see cref="Resumed"/>.</summary>
    public static BackupSource ResumedSource(BackupSource source, string? begun) =>
        source.At is { } asked && Resumed(asked, begun) is var at && at != asked
            ? source with
            {
                At = at,
                ResumesLatest = PointInTime.IsLatest(asked),
            }
            : source;

    /// <summary>
    /// Checks that no forged file influenced the choice of a bundle. This must follow the choice, because the CAs that verify signatures
    /// are inside the bundle.
    /// </summary>
    /// <param name="read">The bundle, with the last segment that was read.</param>
    /// <returns>False if forged files made the bundle seem the best.</returns>
    /// <exception cref="CpctlException">
    /// As <see cref="BackupCatalog.Require"/>, or a later bundle of the cluster can't be opened.
    /// </exception>
    private static async Task<bool> ConfirmAsync(
        BackupRepository location,
        BaseBackup read,
        SegmentChainReader chain,
        PointInTime pointInTime,
        CancellationToken cancellationToken
    )
    {
        // If another bundle is better once forged files are skipped, switch to it: this bundle's CAs may be too old to verify later files.
        var isReached = read.Reaches(pointInTime);
        if (!IsStillBest())
            return false;
        await location.VerifyAsync(
            etcd => etcd == read.Etcd,
            (read, chain),
            (revision, time) => !isReached && (revision > chain.Revision || time > chain.Time),
            cancellationToken
        );
        if (!IsStillBest())
            return false;

        foreach (var (bundle, error) in LaterFailures(location, read, chain, pointInTime))
        {
            if (chain.Signers.Any(bundle.IsSignedBy))
            {
                throw new CpctlException(
                    error.Code,
                    error.What,
                    error.Why,
                    $"{error.Remedy} The last moment before it is {Rfc3339.Milliseconds(chain.Time)}: use --at {chain.Revision}.",
                    error
                );
            }
        }

        var begin = location.Past.BeginOf(read.Etcd);
        var rivals = location
            .Past.BaseBackups.Where(baseBackup => baseBackup.IsBefore(pointInTime) && baseBackup.Reaches(pointInTime))
            .Select(baseBackup => baseBackup.Etcd)
            .ToHashSet(StringComparer.Ordinal);
        await location.VerifyAsync(
            etcd => etcd != read.Etcd && (pointInTime == PointInTime.Latest || rivals.Contains(etcd)),
            (read, chain),
            (revision, time) => pointInTime.Revision is { } wanted ? revision >= wanted : time >= (pointInTime.Time ?? begin),
            cancellationToken
        );
        try
        {
            var verified = location.Past.BaseBackups.First(baseBackup => baseBackup.Record == read.Record);
            location.Past.Require(verified with { End = read.End }, pointInTime);
            return true;
        }
        catch (CpctlException e) when (location.Skipped.Text is { } skipped)
        {
            throw new CpctlException(e.Code, e.What, $"{e.Why}; {skipped}", e.Remedy, e);
        }

        bool IsStillBest() => isReached || location.Past.Best(pointInTime)!.Record == read.Record;
    }

    /// <summary>The cluster's bundles that could not be opened, but whose metadata puts them closer to the requested time.</summary>
    private static IEnumerable<(StoredBundle Bundle, CpctlException Error)> LaterFailures(
        BackupRepository location,
        BaseBackup read,
        SegmentChainReader chain,
        PointInTime pointInTime
    ) =>
        from failure in location.Failures
        let made = failure.Bundle.Record!
        where !read.Reaches(pointInTime) && made.Cluster == read.Record.Cluster && pointInTime.Includes(made.Revision, made.VerifiedAt)
        where made.IsOfTheSameEtcd(read.Record) ? made.Revision > chain.Revision : made.CreatedAt > chain.Time
        select failure;

    /// <summary>
    /// Warns of the newest bundle that was skipped because it could not be opened; null if there is none. It may be genuine: a bundle from
    /// after a CA rotation looks forged when it is checked with an earlier bundle's CAs.
    /// </summary>
    private static string? PassedOver(BackupRepository location, BaseBackup read, SegmentChainReader chain, PointInTime pointInTime)
    {
        var later = LaterFailures(location, read, chain, pointInTime).ToList();
        if (later.Count == 0)
            return null;

        var (bundle, error) = later.MaxBy(failure => failure.Bundle.Record!.CreatedAt);
        return TerminalLine.Of(
            $"{bundle.Name} of {Rfc3339.Seconds(bundle.Record!.CreatedAt)} is NEWER, but not taken: {error.Why}. {error.Remedy} "
                + $"If the cluster's CA was rotated, --ca-cert-hash must then be the new pin."
        );
    }

    /// <summary>Describes an etcd cluster that "latest" skipped because its backups end earlier, though its epoch is not lower.</summary>
    private static string? Superseded(BackupCatalog past, BaseBackup chosen, PointInTime pointInTime) =>
        pointInTime == PointInTime.Latest
        && past
            .BaseBackups.Where(other => other.Etcd != chosen.Etcd && other.Record.Epoch >= chosen.Record.Epoch)
            .MaxBy(other => other.Record.CreatedAt)
            is { } earlier
            ? $"{earlier.Label} ended earlier, at {Rfc3339.Seconds(past.EndOf(earlier.Etcd))}"
            : null;
}

/// <summary>A backup as a user names it.</summary>
/// <param name="Location">A bundle, a directory, or s3://BUCKET[/PREFIX].</param>
/// <param name="At">
/// A time, a revision or "latest". Null means only the bundle itself or, for a directory or a bucket, the latest point in time.
/// </param>
/// <param name="Identities">The key files to try.</param>
public sealed record BackupSource(string Location, string? At, IReadOnlyList<string> Identities)
{
    /// <summary>Whether the point in time is the revision that "latest" meant when an unfinished restore began.</summary>
    internal bool ResumesLatest { get; init; }

    /// <summary>Parses a point in time. If a workstation sent file keys, a text such as "10m ago" keeps the value it had there.</summary>
    /// <exception cref="CpctlException">Exit code 2: the text is not a point in time.</exception>
    internal PointInTime PointInTimeOf(string text, TimeProvider time) =>
        PointInTime.Parse(
            AgeKeyReader.ReadAny(Identities) is [FileKeyIdentity keys] ? keys.Moments.GetValueOrDefault(text, text) : text,
            time
        );
}

using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Updates.Releases.Publishing;

/// <summary>Checks the addresses and release indexes that <c>cpctl release</c> publishes. Pure.</summary>
internal static class PublishRules
{
    public static bool IsRemote(string address) => address.Contains("://", StringComparison.Ordinal);

    public static bool IsArchive(string address) => !IsRemote(address) && address.EndsWith(".tar", StringComparison.Ordinal);

    /// <exception cref="CpctlException">The images have a source but no target, or the reverse (exit code 2).</exception>
    public static bool CopiesImages(PublishRequest request)
    {
        var hasSource = request.ImagesFrom is not null || IsArchive(request.Source);
        var hasTarget = request.ImagesTo is not null || IsArchive(request.Target);
        if (!hasTarget && request.ImagesFrom is null && request.Releases.Count == 0)
            return false;
        return hasSource && hasTarget
            ? true
            : throw new CpctlException(
                ExitCode.BadInput,
                "the images can't be copied",
                hasSource ? "nothing says where they go" : "nothing says where they come from",
                $"Name their repository with {(hasSource ? "--images-to" : "--images-from")}. "
                    + "Without images, publish to a directory or a registry."
            );
    }

    /// <param name="index">A verified index.</param>
    /// <param name="names">The releases to choose; empty for all that are not withdrawn.</param>
    /// <exception cref="CpctlException">The index lacks a named release (exit code 2).</exception>
    public static IReadOnlyList<Release> Choose(ReleaseIndex index, IReadOnlyList<string> names)
    {
        if (names.Except(index.Releases.Select(release => release.Name), StringComparer.Ordinal).FirstOrDefault() is { } unknown)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"there is no release \"{unknown}\"",
                $"the index has {string.Join(", ", index.Releases.Select(release => release.Name))}",
                "Choose one of them."
            );
        }

        return
        [
            .. index.Releases.Where(release =>
                names.Count == 0 ? release.Withdrawn is null : names.Contains(release.Name, StringComparer.Ordinal)
            ),
        ];
    }

    /// <summary>
    /// Checks that the release index at the target may be overwritten. The existing index's signature is not verified, because the signing
    /// key may have been rotated or an earlier upload interrupted.
    /// </summary>
    /// <returns>Whether the target already has this index and signature.</returns>
    /// <exception cref="CpctlException">The target holds something other than this index or an older one (exit code 3).</exception>
    public static bool CheckReplacement(string target, SignedReleaseIndex? present, SignedReleaseIndex next, long sequence)
    {
        if (present is null || present.Content.AsSpan().SequenceEqual(next.Content))
            return present?.Signature == next.Signature;
        var what = $"what {target} has is not replaced";
        try
        {
            var there = ReleaseIndexParser.Read(present.Content).Sequence;
            return there < sequence
                ? false
                : throw new CpctlException(
                    ExitCode.Refused,
                    what,
                    there == sequence
                        ? $"it is another index with the same sequence, {there}"
                        : $"it has sequence {there}, which is newer than {sequence}",
                    "Publish a newer index. To continue from the one that is there, publish it to a directory and edit that copy."
                );
        }
        catch (InvalidDataException e)
        {
            throw new CpctlException(ExitCode.Refused, what, e.Message, "Choose another target, or remove what is there.", e);
        }
    }
}

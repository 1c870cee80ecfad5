using Cpctl.Api.Contract.Resources;

namespace Cpctl.Updates.Releases;

/// <summary>A publisher's change to a release index. Each change makes a new index, which has to be signed again. Pure.</summary>
public sealed record ReleaseIndexEdit
{
    /// <summary>The release to add, or to replace the one with the same name; null for none.</summary>
    public Release? Release { get; init; }

    /// <summary>The name of a release to mark as withdrawn, so that no cluster installs it; null for none.</summary>
    public string? Withdraw { get; init; }

    /// <summary>Why the release is withdrawn.</summary>
    public string? Reason { get; init; }

    /// <summary>For how long clusters may act on the new index.</summary>
    public required TimeSpan ValidFor { get; init; }

    /// <param name="before">The present index; null for a first one.</param>
    /// <exception cref="InvalidDataException">No cluster would accept the result; the message says why.</exception>
    public ReleaseIndex Apply(ReleaseIndex? before, DateTimeOffset now)
    {
        var releases = (before?.Releases ?? []).ToList();
        if (Release is { } given)
        {
            var release = ReleaseImage.WithPins(given, ReleaseImage.Pins(given));
            var at = releases.FindIndex(other => other.Name == release.Name);
            if (at < 0)
                releases.Add(release with { Published = now });
            else
                releases[at] = Again(releases[at], release, now);
        }

        if (Withdraw is { } name)
        {
            var at = releases.FindIndex(other => other.Name == name);
            if (at < 0)
                throw new InvalidDataException($"there is no release \"{name}\"");
            releases[at] = releases[at] with { Withdrawn = Reason ?? "" };
        }

        var index = new ReleaseIndex
        {
            ApiVersion = ReleaseIndex.SupportedApiVersion,
            Kind = ReleaseIndex.OnlyKind,
            Sequence = (before?.Sequence ?? 0) + 1,
            Expires = now + ValidFor,
            Releases = releases,
        };
        return ReleaseIndexParser.Problem(index) is { } problem ? throw new InvalidDataException(problem) : index;
    }

    /// <summary>
    /// Merges a release into the index's existing entry of the same name. If the versions are unchanged, omitted fields keep their values.
    /// New versions or digests are untested, so they reset the publication time, from which clusters measure a release's age.
    /// </summary>
    private static Release Again(Release before, Release release, DateTimeOffset now)
    {
        if ((before.Kubernetes, before.Etcd, before.Cpctl) != (release.Kubernetes, release.Etcd, release.Cpctl ?? before.Cpctl))
            return release with { Published = now };
        var (pins, pinsBefore) = (ReleaseImage.Pins(release), ReleaseImage.Pins(before));
        return ReleaseImage.WithPins(release, Given(pins, pinsBefore)) with
        {
            Cpctl = before.Cpctl,
            Published = pins.All(image => pinsBefore.Contains(image, StringComparer.Ordinal)) ? before.Published : now,
            From = Given(release.From, before.From),
            SecurityFixes = Given(release.SecurityFixes, before.SecurityFixes),
            KnownFaults = Given(release.KnownFaults, before.KnownFaults),
        };

        static IReadOnlyList<string> Given(IReadOnlyList<string> given, IReadOnlyList<string> kept) => given.Count > 0 ? given : kept;
    }
}

using System.Text.Json;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Updates.Releases.Oci;

namespace Cpctl.Updates.Releases;

/// <summary>Parses and validates a release index. Unknown fields come from a later cpctl and are ignored.</summary>
internal static partial class ReleaseIndexParser
{
    /// <exception cref="InvalidDataException">The content is not a valid index.</exception>
    public static ReleaseIndex Read(byte[] json)
    {
        ReleaseIndex? index;
        try
        {
            index = JsonSerializer.Deserialize(json, ApiJson.Default.ReleaseIndex);
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"it is not an index of releases: {e.Message}", e);
        }

        if (index is not { ApiVersion: ReleaseIndex.SupportedApiVersion, Kind: ReleaseIndex.OnlyKind })
        {
            throw new InvalidDataException(
                $"it is {index?.ApiVersion} {index?.Kind}, "
                    + $"and this cpctl reads {ReleaseIndex.SupportedApiVersion} {ReleaseIndex.OnlyKind}: a later cpctl may be needed"
            );
        }

        return Problem(index) is { } problem ? throw new InvalidDataException(problem) : index;
    }

    /// <summary>Validates a release index; returns its first problem, or null.</summary>
    internal static string? Problem(ReleaseIndex index) =>
        index.Sequence < 1 ? "sequence is not a positive number"
        : index.Expires is null ? "expires is missing"
        : index.Releases.Any(release => release is null) ? "one of its releases is null"
        : index.Releases.Select(Problem).FirstOrDefault(problem => problem is not null) is { } problem ? problem
        : index.Releases.GroupBy(release => release.Name, StringComparer.Ordinal).FirstOrDefault(same => same.Count() > 1) is { } twice
            ? $"two releases have the name {twice.Key}"
        : null;

    private static string? Problem(Release release)
    {
        string? Of(string what) => $"release \"{release.Name}\": {what}";
        return !Name().IsMatch(release.Name) ? Of("its name must consist of letters, digits, dots, dashes and plus signs")
            : !VersionRules.IsKubernetesVersion(release.Kubernetes) ? Of($"\"{release.Kubernetes}\" is not a version of Kubernetes")
            : !VersionRules.IsEtcdVersion(release.Etcd) ? Of($"\"{release.Etcd}\" is not a version of etcd")
            : release.Cpctl is { } cpctl && !CpctlVersion().IsMatch(cpctl) ? Of($"\"{cpctl}\" is not a version of cpctl, such as 0.2.0")
            : release.Published is null ? Of("published is missing")
            : release.Channels.Count == 0 ? Of("it is in no channel")
            : Texts(release).Any(text => text is null) ? Of("one of its lists contains null")
            : release.From.FirstOrDefault(version => !VersionRules.IsKubernetesVersion(version)) is { } from
                ? Of($"from contains \"{from}\", which is not a version of Kubernetes")
            : release.Images.FirstOrDefault(image => !IsImage(image, ReleaseImage.Components)) is { } image
                ? Of($"\"{image}\" is not an image: write COMPONENT@sha256:…, with one of {string.Join(", ", ReleaseImage.Components)}")
            : release.AddonImages?.FirstOrDefault(image => !IsImage(image, components: null)) is { } addon
                ? Of($"\"{addon}\" is not an image: write {CoreDnsReleases.Component}@sha256:…")
            : Pinned(release).GroupBy(name => name, StringComparer.Ordinal).FirstOrDefault(same => same.Count() > 1) is { } twice
                ? Of($"it pins {twice.Key} twice")
            : release.Cpctl is null && Pinned(release).Contains(ReleaseImage.OfCpctl, StringComparer.Ordinal)
                ? Of("it pins the image of cpctl, and names no version of cpctl")
            : null;
    }

    private static IEnumerable<string?> Texts(Release release) =>
        [.. ReleaseImage.Pins(release), .. release.Channels, .. release.From, .. release.SecurityFixes, .. release.KnownFaults];

    private static IEnumerable<string> Pinned(Release release) => ReleaseImage.Pins(release).Select(image => image.Split('@')[0]);

    /// <summary>
    /// Whether a pinned image has the form COMPONENT@DIGEST. If <paramref name="components"/> is null, any component is accepted, because a
    /// later cpctl may pin further add-ons.
    /// </summary>
    private static bool IsImage(string image, IReadOnlyList<string>? components) =>
        image.Split('@') is [var component, var digest]
        && components?.Contains(component, StringComparer.Ordinal) != false
        && OciDescriptor.IsDigest(digest);

    [GeneratedRegex(@"^[A-Za-z0-9][A-Za-z0-9.+-]{0,62}\z", RegexOptions.CultureInvariant, RegexTimeout.Milliseconds)]
    private static partial Regex Name();

    [GeneratedRegex(
        @"^[0-9]{1,9}\.[0-9]{1,9}\.[0-9]{1,9}(-[A-Za-z0-9.-]{1,64})?\z",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture,
        RegexTimeout.Milliseconds
    )]
    private static partial Regex CpctlVersion();
}

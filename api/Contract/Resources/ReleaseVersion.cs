using System.Globalization;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Api.Contract.Resources;

/// <summary>
/// The version of a Kubernetes or etcd release: three numbers. A suffix (-rc.1, +k3s1, or an etcd image's build number as in 3.5.24-0) is
/// dropped, because it does not affect the release's features.
/// </summary>
public sealed partial record ReleaseVersion(int Major, int Minor, int Patch) : IComparable<ReleaseVersion>
{
    /// <exception cref="FormatException">The text is not of the form v1.20.2, 3.5.24 or 3.5.24-0.</exception>
    public static ReleaseVersion Parse(string text) =>
        TryParse(text)
        ?? throw new FormatException($"\"{text}\" is not a version: write it as v1.36.2 for Kubernetes, as 3.6.11 or 3.6.11-0 for etcd");

    /// <summary>Returns null when the text is not a version, or has a number of more than four digits.</summary>
    public static ReleaseVersion? TryParse(string? text)
    {
        var match = Pattern().Match(text ?? "");
        return match.Success ? new(Number(match.Groups["major"]), Number(match.Groups["minor"]), Number(match.Groups["patch"])) : null;

        static int Number(Group group) => int.Parse(group.ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture);
    }

    /// <summary>Extracts the version, with any suffixes, from the output of <c>kubelet --version</c>: "Kubernetes v1.20.2".</summary>
    /// <returns>Null if the output has another format.</returns>
    public static string? InKubeletOutput(string? output) => output?.Split(' ', 2) is ["Kubernetes", var version] ? version.Trim() : null;

    /// <summary>Whether this version has a later minor version than the other, ignoring patch versions.</summary>
    public bool IsNewerMinorThan(ReleaseVersion other) => (Major, Minor).CompareTo((other.Major, other.Minor)) > 0;

    /// <summary>Returns both versions if both parse, and the first has the later minor version; otherwise null.</summary>
    public static (ReleaseVersion Newer, ReleaseVersion Older)? IfNewerMinor(string? version, string? than) =>
        TryParse(version) is { } newer && TryParse(than) is { } older && newer.IsNewerMinorThan(older) ? (newer, older) : null;

    public int CompareTo(ReleaseVersion? other) =>
        other is null ? 1 : (Major, Minor, Patch).CompareTo((other.Major, other.Minor, other.Patch));

    public static bool operator <(ReleaseVersion left, ReleaseVersion right) => left.CompareTo(right) < 0;

    public static bool operator >(ReleaseVersion left, ReleaseVersion right) => left.CompareTo(right) > 0;

    public static bool operator <=(ReleaseVersion left, ReleaseVersion right) => left.CompareTo(right) <= 0;

    public static bool operator >=(ReleaseVersion left, ReleaseVersion right) => left.CompareTo(right) >= 0;

    /// <summary>Formats the version as 1.20.2. Callers add the "v" of Kubernetes versions.</summary>
    public override string ToString() => $"{Major}.{Minor}.{Patch}";

    [GeneratedRegex(
        @"^v?(?<major>[0-9]{1,4})\.(?<minor>[0-9]{1,4})\.(?<patch>[0-9]{1,4})([-+][0-9A-Za-z.+-]+)?\z",
        RegexOptions.ExplicitCapture,
        RegexTimeout.Milliseconds
    )]
    private static partial Regex Pattern();
}

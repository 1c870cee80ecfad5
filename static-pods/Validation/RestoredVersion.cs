using System.Globalization;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Validation;

/// <summary>
/// The annotation by which a restore in place allows the return to the minor version of its backup. It names the newest revision at the
/// time of the restore, so it allows nothing once the nodes run later ones. Pure.
/// </summary>
public static class RestoredVersion
{
    public const string Annotation = "cpctl.dev/restored-version";

    public static string Value(long revision, string version) => string.Create(CultureInfo.InvariantCulture, $"{revision}/{version}");

    /// <summary>Returns a running revision's settings, with the restored data's version if the revision precedes the restore.</summary>
    /// <param name="annotation">The annotation's value; null if there is none.</param>
    public static ControlPlaneSpec Baseline(string? annotation, long revision, ControlPlaneSpec settings) =>
        annotation?.Split('/') is [var newest, var version]
        && long.TryParse(newest, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        && revision <= number
        && ReleaseVersion.TryParse(version) is not null
            ? settings with
            {
                Version = version,
            }
            : settings;
}

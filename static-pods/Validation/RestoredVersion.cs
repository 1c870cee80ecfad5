using System.Globalization;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Validation;

/// <summary>
/// The annotation with which an in-place restore permits a downgrade to its backup's Kubernetes minor version. It records the newest
/// revision at the time of the restore, and has no effect once the nodes run later revisions. Pure.
/// </summary>
public static class RestoredVersion
{
    public const string Annotation = "cpctl.dev/restored-version";

    public static string Value(long revision, string version) => string.Create(CultureInfo.InvariantCulture, $"{revision}/{version}");

    /// <summary>Returns a running revision's settings, with the backup's version if the revision predates the restore.</summary>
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

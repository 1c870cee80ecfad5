using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>
/// Validates the versions in a spec. A minor version that is newer than any that cpctl knows is allowed; `cpctl upgrade plan` and the
/// Upgradeable condition then report what cpctl can't check.
/// </summary>
public static partial class VersionRules
{
    internal const string KubernetesField = "spec.version";
    internal const string EtcdField = "spec.etcd.version";

    /// <summary>The regular expressions with which the CRD validates spec.version and spec.etcd.version.</summary>
    internal const string KubernetesPattern = @"^v[0-9]+\.[0-9]+\.[0-9]+$";
    internal const string EtcdPattern = @"^[0-9]+\.[0-9]+\.[0-9]+(-[0-9]+)?$";

    /// <summary>Whether the text has the format of spec.version, such as v1.20.2, without a suffix.</summary>
    public static bool IsKubernetesVersion(string text) => Kubernetes().IsMatch(text);

    /// <summary>True for a text of the form that spec.etcd.version takes: 3.5.24 or 3.5.24-0.</summary>
    public static bool IsEtcdVersion(string text) => Etcd().IsMatch(text);

    internal static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec)
    {
        if (
            !string.IsNullOrEmpty(spec.Version)
            && !(
                IsKubernetesVersion(spec.Version)
                && ReleaseVersion.TryParse(spec.Version) is { Major: 1, Minor: >= SupportedReleases.OldestKubernetesMinor }
            )
        )
        {
            yield return new ConfigProblem(
                KubernetesField,
                $"{spec.Version} is not supported",
                $"this cpctl runs Kubernetes {SupportedReleases.KubernetesRange}",
                "Choose a version in that range."
            );
        }

        if (
            !string.IsNullOrEmpty(spec.Etcd.Version)
            && !(
                IsEtcdVersion(spec.Etcd.Version)
                && ReleaseVersion.TryParse(spec.Etcd.Version) is { Major: 3, Minor: >= SupportedReleases.OldestEtcdMinor }
            )
        )
        {
            yield return new ConfigProblem(
                EtcdField,
                $"{spec.Etcd.Version} is not supported",
                $"this cpctl runs etcd {SupportedReleases.EtcdRange}",
                "Choose a version in that range."
            );
        }
    }

    [GeneratedRegex(KubernetesPattern, RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture, RegexTimeout.Milliseconds)]
    private static partial Regex Kubernetes();

    [GeneratedRegex(EtcdPattern, RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture, RegexTimeout.Milliseconds)]
    private static partial Regex Etcd();
}

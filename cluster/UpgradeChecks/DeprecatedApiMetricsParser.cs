using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.StaticPods.Upgrades;

namespace Cpctl.Cluster.UpgradeChecks;

/// <summary>
/// Parses <c>apiserver_requested_deprecated_apis</c> from an API server's metrics, which has one line per requested deprecated API.
/// </summary>
internal static partial class DeprecatedApiMetricsParser
{
    private const string Metric = "apiserver_requested_deprecated_apis{";

    public static IReadOnlySet<(string Group, string Version, string Resource)> Of(string metrics) =>
        Requests(metrics).Select(request => (request.Group, request.Version, request.Resource)).ToHashSet();

    /// <summary>The requested APIs for which the metrics name the release that removes them. The metrics name no replacement.</summary>
    public static IEnumerable<RemovedApi> Announced(string metrics) =>
        (
            from request in Requests(metrics)
            let release = ReleaseVersion.TryParse($"{request.RemovedIn}.0")
            where release is { Major: 1 }
            select new RemovedApi(request.Group, request.Version, request.Resource, release.Minor, Instead: null)
        ).Distinct();

    private static IEnumerable<(string Group, string Version, string Resource, string RemovedIn)> Requests(string metrics) =>
        metrics
            .Split('\n')
            .Where(line => line.StartsWith(Metric, StringComparison.Ordinal) && !line.TrimEnd().EndsWith(" 0", StringComparison.Ordinal))
            .Select(line =>
                Label()
                    .Matches(line)
                    .ToDictionary(match => match.Groups["name"].Value, match => match.Groups["value"].Value, StringComparer.Ordinal)
            )
            .Select(labels =>
                (
                    labels.GetValueOrDefault("group", ""),
                    labels.GetValueOrDefault("version", ""),
                    labels.GetValueOrDefault("resource", ""),
                    labels.GetValueOrDefault("removed_release", "")
                )
            );

    [GeneratedRegex(@"(?<name>[a-z_]+)=""(?<value>[^""]*)""", RegexOptions.ExplicitCapture, RegexTimeout.Milliseconds)]
    private static partial Regex Label();
}

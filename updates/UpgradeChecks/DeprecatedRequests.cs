using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Updates.UpgradeChecks;

/// <summary>
/// Parses <c>apiserver_requested_deprecated_apis</c> from an API server's metrics, which has one line per requested deprecated API.
/// </summary>
internal static partial class DeprecatedRequests
{
    private const string Metric = "apiserver_requested_deprecated_apis{";

    public static IReadOnlySet<(string Group, string Version, string Resource)> Of(string metrics) =>
        metrics
            .Split('\n')
            .Where(line => line.StartsWith(Metric, StringComparison.Ordinal) && !line.TrimEnd().EndsWith(" 0", StringComparison.Ordinal))
            .Select(line =>
                Label()
                    .Matches(line)
                    .ToDictionary(match => match.Groups["name"].Value, match => match.Groups["value"].Value, StringComparer.Ordinal)
            )
            .Select(labels =>
                (labels.GetValueOrDefault("group", ""), labels.GetValueOrDefault("version", ""), labels.GetValueOrDefault("resource", ""))
            )
            .ToHashSet();

    [GeneratedRegex(@"(?<name>[a-z_]+)=""(?<value>[^""]*)""", RegexOptions.ExplicitCapture, RegexTimeout.Milliseconds)]
    private static partial Regex Label();
}

using System.Globalization;
using System.Text.RegularExpressions;
using Cpctl.Etcd.Client;

namespace Cpctl.Etcd.Consistency;

/// <summary>
/// Recognizes the log of an etcd that exited because its data differs from a peer's. That does not prove that this member is damaged: the
/// peer's data may be wrong instead. Source: etcd 3.4 to 3.6, etcdserver/corrupt.go, InitialCheck.
/// </summary>
public static partial class HashMismatchLogParser
{
    private const string Sign = "found data inconsistency with peers";

    /// <summary>Whether the log lines show that etcd exited on a content mismatch.</summary>
    public static bool AppearIn(IEnumerable<string> lines) => lines.Any(line => line.Contains(Sign, StringComparison.Ordinal));

    /// <summary>Parses the hash of its own data that etcd logged before it exited on a mismatch; null if it logged none.</summary>
    public static EtcdHash? OwnHash(IEnumerable<string> lines)
    {
        foreach (
            var line in lines
                .Reverse()
                .Where(line => line.Contains("found different hash values from remote peer", StringComparison.Ordinal))
        )
        {
            if (
                Number(Revision().Match(line)) is { } revision
                && Number(Compacted().Match(line)) is { } compacted
                && Number(Hash().Match(line)) is { } hash and >= 0 and <= uint.MaxValue
            )
            {
                return new EtcdHash((uint)hash, revision, compacted);
            }
        }

        return null;
    }

    private static long? Number(Match match) =>
        match.Success
        && long.TryParse(match.Groups["number"].Value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;

    [GeneratedRegex(@"""local-member-revision"":(?<number>-?\d+)", RegexOptions.NonBacktracking | RegexOptions.ExplicitCapture)]
    private static partial Regex Revision();

    [GeneratedRegex(@"""local-member-compact-revision"":(?<number>-?\d+)", RegexOptions.NonBacktracking | RegexOptions.ExplicitCapture)]
    private static partial Regex Compacted();

    [GeneratedRegex(@"""local-member-hash"":(?<number>-?\d+)", RegexOptions.NonBacktracking | RegexOptions.ExplicitCapture)]
    private static partial Regex Hash();
}

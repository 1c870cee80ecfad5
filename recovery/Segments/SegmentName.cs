using System.Globalization;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Recovery.Segments;

/// <summary>
/// The file name of a segment. It repeats the header's ordering fields, so that a listing shows which points in time can be restored.
/// Anybody who can write to the destination can forge a name: only the signed header is proof.
/// </summary>
/// <param name="After">The segment has the changes after this etcd revision.</param>
/// <param name="Last">The last revision that it covers.</param>
/// <param name="Until">When the writing node received that revision, in whole milliseconds.</param>
/// <param name="Previous">The <paramref name="Hash"/> of the segment before; <see cref="NoHash"/> at the start of a chain.</param>
/// <param name="Hash">The first digits of the header's SHA-256.</param>
internal sealed partial record SegmentName(long After, long Last, DateTimeOffset Until, string Previous, string Hash)
{
    public const string NoHash = "00000000";

    /// <returns>Null if the file is not a segment.</returns>
    public static SegmentName? TryParse(string file) =>
        Pattern().Match(file) is { Success: true, Groups: var parts }
        && CompactTime.TryParseMilliseconds(parts["until"].Value, out var until)
        && new SegmentName(Number(parts["after"]), Number(parts["last"]), until, parts["previous"].Value, parts["hash"].Value) is var name
        && name.After < name.Last
        && name.ToString() == file
            ? name
            : null;

    /// <summary>Returns a string that sorts before the names of all segments that start at or after a revision.</summary>
    public static string Before(long revision) => revision.ToString("D12", CultureInfo.InvariantCulture);

    public static string Short(string? sha256) => sha256?[..Math.Min(sha256.Length, NoHash.Length)] ?? NoHash;

    /// <summary>Whether this segment is the direct successor of the other, by etcd revision and header hash.</summary>
    public bool Follows(SegmentName other) => After == other.Last && Previous == other.Hash;

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{After:D12}-{Last:D12}-{CompactTime.Milliseconds(Until)}-{Previous}-{Hash}.segment");

    private static long Number(Group digits) => long.Parse(digits.Value, CultureInfo.InvariantCulture);

    [GeneratedRegex(
        @"^(?<after>[0-9]{12,18})-(?<last>[0-9]{12,18})-(?<until>[0-9TZ]{19})-(?<previous>[0-9a-f]{8})-(?<hash>[0-9a-f]{8})\.segment$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex Pattern();
}

internal sealed record StoredSegment(SegmentName Name, long SizeBytes);

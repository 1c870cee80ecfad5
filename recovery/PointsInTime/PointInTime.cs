using System.Globalization;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Recovery.Segments;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Recovery.PointsInTime;

/// <summary>A point in a cluster's past: a time, an etcd revision or, with neither, the latest stored state.</summary>
internal sealed partial record PointInTime(DateTimeOffset? Time, long? Revision)
{
    private const string Newest = "latest";

    private static readonly string[] Clocks = ["H:mm", "H:mm:ss.FFFFFFF"];
    private static readonly string[] Dates =
    [
        .. from between in new[] { "'T'", " " } from clock in Clocks select $"yyyy-MM-dd{between}{clock}K",
    ];

    public static PointInTime Latest { get; } = new(null, null);

    /// <summary>A point in time before every change.</summary>
    public static PointInTime Oldest { get; } = new(null, 0);

    /// <summary>Whether the revision means that of the newest etcd cluster, even if the etcd from before a restore had it too.</summary>
    public bool IsOfLastHistory { get; init; }

    /// <param name="time">Supplies the time zone for a text without an offset. Without a date, the most recent such time is meant.</param>
    /// <exception cref="CpctlException">Exit code 2: the text is not a point in time.</exception>
    public static PointInTime Parse(string text, TimeProvider time)
    {
        text = text.Trim();
        return text == Newest ? Latest
            : long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var revision) ? new(null, revision)
            : new(ParseTime(text, time) ?? throw Bad(text, "it is neither a time nor a revision"), null);
    }

    /// <summary>Whether the text is relative, such as "10m ago", and so resolves to a different point in time on each call.</summary>
    public static bool IsRelative(string text) => text.Trim() == Newest || text.TrimEnd().EndsWith(" ago", StringComparison.Ordinal);

    public bool Includes(long revision, DateTimeOffset seen) => !(revision > Revision || seen > Time);

    /// <summary>Whether a segment reaches this point in time, so that no later one is needed.</summary>
    public bool IsReachedBy(SegmentName segment) => segment.Last >= Revision || segment.Until > Time;

    public override string ToString() =>
        Time is { } time ? Rfc3339.Milliseconds(time)
        : Revision is { } revision ? string.Create(CultureInfo.InvariantCulture, $"revision {revision}")
        : "the latest moment";

    private static DateTimeOffset? ParseTime(string text, TimeProvider time)
    {
        if (Ago().Match(text) is { Success: true, Groups: var parts })
        {
            var seconds = parts["number"].Captures.Zip(parts["unit"].Captures, (number, unit) => Seconds(number.Value, unit.Value[0]));
            return time.GetUtcNow().AddSeconds(-Math.Min(seconds.Sum(), int.MaxValue));
        }

        if (TimeOnly.TryParseExact(text, Clocks, CultureInfo.InvariantCulture, DateTimeStyles.None, out var clock))
        {
            var now = time.GetLocalNow().DateTime;
            var today = DateOnly.FromDateTime(now).ToDateTime(clock);
            return Local(text, today <= now ? today : today.AddDays(-1), time.LocalTimeZone);
        }

        return !DateTime.TryParseExact(text, Dates, CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal, out var date) ? null
            : date.Kind == DateTimeKind.Utc ? new DateTimeOffset(date)
            : Local(text, date, time.LocalTimeZone);
    }

    private static double Seconds(string number, char unit) =>
        double.Parse(number, CultureInfo.InvariantCulture)
        * unit switch
        {
            'd' => TimeSpan.SecondsPerDay,
            'h' => TimeSpan.SecondsPerHour,
            'm' => TimeSpan.SecondsPerMinute,
            _ => 1,
        };

    private static DateTimeOffset Local(string text, DateTime time, TimeZoneInfo zone) =>
        time.Year is < 2000 or > 9000 ? throw Bad(text, "no cluster has such a year")
        : zone.IsInvalidTime(time) || zone.IsAmbiguousTime(time) ? throw Bad(text, $"the clocks in {zone.Id} were changed at that time")
        : new DateTimeOffset(time, zone.GetUtcOffset(time));

    private static CpctlException Bad(string text, string why) =>
        new(
            ExitCode.BadInput,
            $"\"{text}\" is not a moment",
            why,
            "Write 14:02, \"10m ago\", \"2026-03-01 14:02:30\", 2026-03-01T14:02:30+01:00, an etcd revision, or latest."
        );

    [GeneratedRegex(
        "^((?<number>[0-9]{1,9}) ?(?<unit>d(ays?)?|h(ours?)?|m(in(ute)?s?)?|s(ec(ond)?s?)?) ?)+(?<= )ago$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex Ago();
}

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
    private static readonly string[] Clocks = ["H:mm", "H:mm:ss.FFFFFFF", "h:mm:ss tt"];

    /// <summary>The formats of RFC 3339, date, git, kubectl and cpctl's file names, without the weekday and the time zone.</summary>
    private static readonly string[] Dates =
    [
        .. from date in new[] { "yyyy-MM-dd'T'@", "yyyy-MM-dd @", "MMM d @ yyyy", "d MMM @ yyyy", "d MMM yyyy @" }
        from clock in Clocks
        select date.Replace("@", clock, StringComparison.Ordinal),
        "yyyy-MM-dd",
        "yyyyMMdd'T'HHmmss",
        "yyyyMMdd'T'HHmmssfff",
    ];

    public static PointInTime Latest { get; } = new(null, null);

    /// <summary>A point in time before every change.</summary>
    public static PointInTime Oldest { get; } = new(null, 0);

    /// <summary>Whether the revision refers to the newest etcd cluster, even if the etcd from before a restore also had it.</summary>
    public bool IsOfLastHistory { get; init; }

    /// <param name="time">Supplies the time zone for a text without an offset. Without a date, the most recent such time is meant.</param>
    /// <exception cref="CpctlException">Exit code 2: the text is not a point in time.</exception>
    public static PointInTime Parse(string text, TimeProvider time)
    {
        text = text.Trim();
        return IsLatest(text) ? Latest
            : long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var revision) ? new(null, revision)
            : new(ParseTime(text, time) ?? throw Bad(text, "it is neither a time nor a revision"), null);
    }

    /// <summary>Whether the text is relative, such as "10m ago", and so resolves to a different point in time on each call.</summary>
    public static bool IsRelative(string text) => IsLatest(text) || Ago().IsMatch(text.Trim());

    /// <summary>Whether the text means the latest stored state. "now" does, because no backup has reached the present time.</summary>
    public static bool IsLatest(string text) => text.Trim() is "latest" or "now";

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

        var named = Zone().Match(text);
        var zone = named.Success ? ZoneOf(text, named.Groups["zone"].Value, time.LocalTimeZone) : time.LocalTimeZone;
        var rest = Ignored().Replace(text.Remove(named.Index, named.Length), "");
        if (TimeOnly.TryParseExact(rest, Clocks, CultureInfo.InvariantCulture, DateTimeStyles.None, out var clock))
        {
            var now = TimeZoneInfo.ConvertTime(time.GetUtcNow(), zone).DateTime;
            var today = DateOnly.FromDateTime(now).ToDateTime(clock);
            return Local(text, today <= now ? today : today.AddDays(-1), zone);
        }

        return DateTime.TryParseExact(rest, Dates, CultureInfo.InvariantCulture, DateTimeStyles.None, out var date)
            ? Local(text, date, zone)
            : null;
    }

    /// <summary>Resolves an offset, UTC, or an abbreviation of the local time zone. Other abbreviations are ambiguous.</summary>
    private static TimeZoneInfo ZoneOf(string text, string name, TimeZoneInfo local) =>
        name is "Z" or "UTC" or "GMT" ? TimeZoneInfo.Utc
        : name == local.StandardName || name == local.DaylightName ? local
        : TimeSpan.TryParseExact(name[1..], ["hh", "hhmm", @"hh\:mm"], CultureInfo.InvariantCulture, out var by) && by.TotalHours <= 14
            ? TimeZoneInfo.CreateCustomTimeZone(name, name[0] == '-' ? -by : by, name, name)
        : throw Bad(text, $"{name} is neither UTC, an offset such as +0100, nor this machine's time zone");

    private static double Seconds(string number, char unit) =>
        double.Parse(number, CultureInfo.InvariantCulture)
        * unit switch
        {
            'w' => 7 * TimeSpan.SecondsPerDay,
            'd' => TimeSpan.SecondsPerDay,
            'h' => TimeSpan.SecondsPerHour,
            'm' => TimeSpan.SecondsPerMinute,
            _ => 1,
        };

    private static DateTimeOffset Local(string text, DateTime time, TimeZoneInfo zone) =>
        time.Year is < 1900 or > 9000 ? throw Bad(text, "no cluster has such a year")
        : zone.IsInvalidTime(time) || zone.IsAmbiguousTime(time) ? throw Bad(text, $"the clocks in {zone.Id} were changed at that time")
        : new DateTimeOffset(time, zone.GetUtcOffset(time));

    private static CpctlException Bad(string text, string why) =>
        new(
            ExitCode.BadInput,
            $"\"{text}\" is not a moment",
            why,
            "Write 14:02, 10m, 2026-03-01, \"2026-03-01 14:02:30 UTC\", 2026-03-01T14:02:30+01:00, an etcd revision, or latest."
        );

    [GeneratedRegex(
        "^((?<number>[0-9]{1,9}) ?(?<unit>w(eeks?)?|d(ays?)?|h(ours?)?|m(in(ute)?s?)?|s(ec(ond)?s?)?) ?)+((?<= )ago)?$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex Ago();

    /// <summary>Matches a time zone after a time or a date. The year may follow it, and Go prints an offset and then a name.</summary>
    [GeneratedRegex(
        "(?<=[0-9]:[0-9]{2}.*|T[0-9]{6,9}|-[0-9]{2}(?= )) ?(?<zone>[+-][0-9]{2}(:?[0-9]{2})?|Z|[A-Z]{3,5})( [A-Z]{3,5})?(?=( [0-9]{4})?$)",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex Zone();

    /// <summary>Matches what is removed before parsing: a weekday, a repeated space, and fractional digits that .NET can't parse.</summary>
    [GeneratedRegex(@"^(Mon|Tue|Wed|Thu|Fri|Sat|Sun),? |(?<= ) |(?<=\.[0-9]{7})[0-9]+", RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex Ignored();
}

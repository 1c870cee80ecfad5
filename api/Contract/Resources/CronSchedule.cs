using Cronos;

namespace Cpctl.Api.Contract.Resources;

/// <summary>
/// A cron schedule in a time zone. When clocks go forward, a skipped occurrence fires right after the change; when they go back, the
/// repeated hour counts once (Cronos follows Vixie cron).
/// </summary>
public sealed class CronSchedule
{
    private readonly CronExpression[] _alternatives;
    private readonly TimeZoneInfo _zone;

    private CronSchedule(CronExpression[] alternatives, TimeZoneInfo zone) => (_alternatives, _zone) = (alternatives, zone);

    /// <summary>Whether the schedule restricts both the day of the month and the weekday, and so fires when either matches.</summary>
    public bool MatchesEitherDay => _alternatives.Length > 1;

    /// <param name="fields">Minute, hour, day of the month, month, day of the week.</param>
    /// <param name="timeZone">IANA name.</param>
    /// <exception cref="FormatException">The schedule or the time zone is invalid; the message says which and why.</exception>
    public static CronSchedule Parse(string fields, string timeZone)
    {
        try
        {
            return new CronSchedule(Alternatives(fields), TimeZoneInfo.FindSystemTimeZoneById(timeZone));
        }
        catch (CronFormatException e)
        {
            throw new FormatException($"\"{fields}\" is not a schedule: {e.Message}", e);
        }
        catch (MissingSeedException e)
        {
            throw new FormatException($"\"{fields}\" is not a schedule: H, which Jenkins replaces by a number, is not supported", e);
        }
        catch (Exception e) when (e is TimeZoneNotFoundException or InvalidTimeZoneException)
        {
            throw new FormatException($"\"{timeZone}\" is not a time zone that this machine knows", e);
        }
    }

    /// <summary>Returns the first occurrence after <paramref name="after"/>; null if there is none.</summary>
    public DateTimeOffset? Next(DateTimeOffset after) =>
        _alternatives.Min(expression => expression.GetNextOccurrence(after, _zone))?.ToUniversalTime();

    /// <summary>Enumerates the occurrences after <paramref name="after"/>, each with the UTC offset of the schedule's time zone.</summary>
    public IEnumerable<DateTimeOffset> Upcoming(DateTimeOffset after)
    {
        for (var next = Next(after); next is { } moment; next = Next(moment))
            yield return TimeZoneInfo.ConvertTime(moment, _zone);
    }

    /// <summary>
    /// Parses a cron schedule, splitting it into two expressions if it restricts both the day of the month and the weekday. Vixie cron and
    /// cronie then fire when either field matches, but the Cronos library requires both. A field that begins with a star, such as */2, does
    /// not count as restricted.
    /// </summary>
    private static CronExpression[] Alternatives(string fields)
    {
        var whole = CronExpression.Parse(fields);
        return
            fields.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries) is [var minute, var hour, var day, var month, var weekday]
            && IsRestricted(day)
            && IsRestricted(weekday)
            ? [CronExpression.Parse($"{minute} {hour} {day} {month} *"), CronExpression.Parse($"{minute} {hour} * {month} {weekday}")]
            : [whole];
    }

    private static bool IsRestricted(string field) => field[0] is not ('*' or '?');
}

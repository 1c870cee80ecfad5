using System.Globalization;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Cli.Config;

/// <summary>Formats the next run times of each cron schedule in a valid spec, so that a user sees what the cron fields mean.</summary>
internal static class CronScheduleFormatter
{
    private const int Times = 3;

    public static IEnumerable<string> Lines(ControlPlaneSpec spec, DateTimeOffset now)
    {
        foreach (var (path, fields, timeZone) in Schedules(spec))
        {
            var schedule = CronSchedule.Parse(fields, timeZone);
            var days = schedule.MatchesEitherDay ? "; either day field is enough" : "";
            yield return $"{path} \"{fields}\" ({timeZone}{days})";
            yield return $"  next: {string.Join(", ", schedule.Upcoming(now).Take(Times).Select(Text))}";
        }
    }

    private static IEnumerable<(string Path, string Fields, string TimeZone)> Schedules(ControlPlaneSpec spec)
    {
        if (spec.Backup?.Schedule is { } backups)
            yield return ("spec.backup.schedule", backups, spec.Backup.TimeZone);
        if (spec.Backup?.Drill is { } drill)
            yield return ("spec.backup.drill.schedule", drill.Schedule, spec.Backup.TimeZone);
        foreach (var (index, window) in (spec.Updates?.Windows ?? []).Index())
            yield return ($"spec.updates.windows[{index}].schedule", window.Schedule, window.TimeZone);
    }

    private static string Text(DateTimeOffset time) =>
        time.Offset == TimeSpan.Zero
            ? string.Create(CultureInfo.InvariantCulture, $"{time:ddd} {Rfc3339.Seconds(time)}")
            : time.ToString("ddd yyyy-MM-dd'T'HH:mm:sszzz", CultureInfo.InvariantCulture);
}

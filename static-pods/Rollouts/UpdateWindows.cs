using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;

namespace Cpctl.StaticPods.Rollouts;

/// <summary>When updates may change nodes. Pure.</summary>
internal static class UpdateWindows
{
    /// <summary>Whether spec.updates can be acted on. If not, SpecValid says why.</summary>
    public static bool AreValid(ControlPlaneSpec spec) => ControlPlaneRules.CheckUpdates(spec).Count == 0;

    /// <summary>When the next one opens, as a clause.</summary>
    public static string Next(IEnumerable<UpdateWindow> windows, DateTimeOffset now) =>
        NextOpening(windows, now) is { } opening ? $"the next window opens {Rfc3339.Seconds(opening)}" : "no window opens any more";

    /// <summary>When the window closes that is open now, the latest when several are; null when none is.</summary>
    /// <param name="windows">Valid ones.</param>
    /// <param name="now">The clock.</param>
    public static DateTimeOffset? OpenUntil(IEnumerable<UpdateWindow> windows, DateTimeOffset now) =>
        windows.Select(window => OpenUntil(window, now)).Max();

    /// <summary>When the next one opens; null when none does any more.</summary>
    public static DateTimeOffset? NextOpening(IEnumerable<UpdateWindow> windows, DateTimeOffset now) =>
        windows.Select(window => Schedule(window).Next(now)).Min();

    private static DateTimeOffset? OpenUntil(UpdateWindow window, DateTimeOffset now)
    {
        var (schedule, duration) = (Schedule(window), GoDuration.Parse(window.Duration));
        DateTimeOffset? closes = null;
        for (var opened = schedule.Next(now - duration); opened <= now; opened = schedule.Next(opened.Value))
            closes = opened + duration;
        return closes;
    }

    private static CronSchedule Schedule(UpdateWindow window) => CronSchedule.Parse(window.Schedule, window.TimeZone);
}

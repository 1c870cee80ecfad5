using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;

namespace Cpctl.StaticPods.Rollouts;

/// <summary>Evaluates the maintenance windows in which updates may change nodes. Pure.</summary>
public static class UpdateWindows
{
    /// <summary>Whether spec.updates is valid. If not, the SpecValid condition gives the reason.</summary>
    public static bool AreValid(ControlPlaneSpec spec) => ControlPlaneRules.CheckUpdates(spec).Count == 0;

    /// <summary>Describes for a message when the next update window opens.</summary>
    public static string Next(IEnumerable<UpdateWindow> windows, DateTimeOffset now) =>
        NextOpening(windows, now) is { } opening ? $"the next window opens {Rfc3339.Seconds(opening)}" : "no window opens any more";

    /// <summary>The latest closing time of the windows that are open now; null if none is open.</summary>
    /// <param name="windows">Validated windows.</param>
    public static DateTimeOffset? OpenUntil(IEnumerable<UpdateWindow> windows, DateTimeOffset now) =>
        windows.Select(window => OpenUntil(window, now)).Max();

    /// <summary>When the next window opens; null if none ever will.</summary>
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

namespace Cpctl.Cli.Certs;

/// <summary>Formats a time span compactly: whole days from two days up, otherwise its two largest units.</summary>
internal static class CompactDurationFormatter
{
    public static string Text(TimeSpan left) =>
        left < TimeSpan.Zero
            ? "none"
            : left switch
            {
                { TotalDays: >= 2 } => $"{left.Days}d",
                { TotalHours: >= 1 } => $"{(int)left.TotalHours}h{left.Minutes:00}m",
                { TotalMinutes: >= 1 } => $"{left.Minutes}m{left.Seconds:00}s",
                _ => $"{left.Seconds}s",
            };
}

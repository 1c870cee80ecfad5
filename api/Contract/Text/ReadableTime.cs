using System.Globalization;

namespace Cpctl.Api.Contract.Text;

/// <summary>Times in UTC as people read them, in tables and messages.</summary>
public static class ReadableTime
{
    public static string Minutes(DateTimeOffset time) => Text(time, "yyyy-MM-dd HH:mm'Z'");

    public static string Seconds(DateTimeOffset time) => Text(time, "yyyy-MM-dd HH:mm:ss'Z'");

    /// <summary>Formats only the time of day, without the date.</summary>
    public static string TimeOfDay(DateTimeOffset time) => Text(time, "HH:mm:ss'Z'");

    private static string Text(DateTimeOffset time, string format) => time.UtcDateTime.ToString(format, CultureInfo.InvariantCulture);
}

using System.Globalization;

namespace Cpctl.Api.Contract.Text;

/// <summary>Times in file names and request ids: ISO 8601's basic format in UTC, which sorts by time and needs no colon.</summary>
public static class CompactTime
{
    private const string WholeSeconds = "yyyyMMdd'T'HHmmss'Z'";
    private const string Thousandths = "yyyyMMdd'T'HHmmssfff'Z'";

    public static string Seconds(DateTimeOffset time) => Text(time, WholeSeconds);

    public static string Milliseconds(DateTimeOffset time) => Text(time, Thousandths);

    /// <summary>Parses a timestamp in the format of <see cref="Seconds"/>.</summary>
    public static bool TryParseSeconds(string text, out DateTimeOffset time) =>
        DateTimeOffset.TryParseExact(text, WholeSeconds, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out time);

    /// <summary>Parses a timestamp in the format of <see cref="Milliseconds"/>.</summary>
    public static bool TryParseMilliseconds(string text, out DateTimeOffset time) =>
        DateTimeOffset.TryParseExact(text, Thousandths, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out time);

    private static string Text(DateTimeOffset time, string format) => time.UtcDateTime.ToString(format, CultureInfo.InvariantCulture);
}

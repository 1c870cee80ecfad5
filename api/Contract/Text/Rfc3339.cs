using System.Globalization;

namespace Cpctl.Api.Contract.Text;

/// <summary>Formats times as RFC 3339 in UTC, for the Kubernetes API and for cpctl's output.</summary>
public static class Rfc3339
{
    /// <summary>Formats a time with whole seconds, as metav1.Time.</summary>
    public static string Seconds(DateTimeOffset time) => Text(time, "yyyy-MM-dd'T'HH:mm:ss'Z'");

    /// <summary>Formats a time with three fractional digits.</summary>
    public static string Milliseconds(DateTimeOffset time) => Text(time, "yyyy-MM-dd'T'HH:mm:ss.fff'Z'");

    /// <summary>Formats a time with exactly six fractional digits, as metav1.MicroTime.</summary>
    public static string Microseconds(DateTimeOffset time) => Text(time, "yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'");

    /// <summary>Truncates a time to whole seconds, as the API server does when it stores the time.</summary>
    public static DateTimeOffset WholeSecond(DateTimeOffset time) => DateTimeOffset.FromUnixTimeSeconds(time.ToUnixTimeSeconds());

    private static string Text(DateTimeOffset time, string format) => time.UtcDateTime.ToString(format, CultureInfo.InvariantCulture);
}

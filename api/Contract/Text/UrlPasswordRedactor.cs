using System.Text.RegularExpressions;

namespace Cpctl.Api.Contract.Text;

/// <summary>Finds passwords in URLs, and in proxy variables, whose value may lack the scheme.</summary>
public static partial class UrlPasswordRedactor
{
    public const string Mark = "[redacted]";

    public static bool AreIn(string text) => text.Contains('@', StringComparison.Ordinal) && Login().IsMatch(text);

    /// <summary>Replaces each password with <see cref="Mark"/>. The user's name stays.</summary>
    public static string Hide(string text) =>
        text.Contains('@', StringComparison.Ordinal) ? Login().Replace(text, $"${{kept}}{Mark}@") : text;

    // Matches user:password@ in a URL. As in Go, the password ends at the last @ before the path.
    [GeneratedRegex(
        @"(?<kept>(://|_proxy[\\""']{0,3}[=:] ?[\\""']{0,3})[^/\s:""']{0,256}:)[^/\s""]{1,4096}@",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase,
        RegexTimeout.Milliseconds
    )]
    private static partial Regex Login();
}

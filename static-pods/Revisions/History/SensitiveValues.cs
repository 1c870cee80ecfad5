using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Text;

namespace Cpctl.StaticPods.Revisions.History;

/// <summary>
/// Detects and hides confidential values. cpctl itself puts only file paths into a revision, but a user's extra argument or webhook
/// configuration may contain a secret, which is why revisions are stored as Secrets.
/// </summary>
public static partial class SensitiveValues
{
    public const string Hidden = "(hidden)";
    public const string HiddenAndChanged = "(hidden, another value)";

    /// <param name="name">The name of the flag or field.</param>
    /// <param name="value">A path, boolean or number is never secret; a URL with a password always is, whatever the name.</param>
    public static bool Is(string name, string value) =>
        (SecretName().IsMatch(name) && !Harmless().IsMatch(value)) || UrlPasswordRedactor.AreIn($"{name}={value}");

    /// <summary>Returns the text with its confidential values hidden.</summary>
    /// <param name="text">A file's content.</param>
    /// <param name="known">For a diff, the confidential values in the file's other version; a value not among them is marked as changed.
    /// Null if not a diff.</param>
    public static string Hide(string text, IReadOnlySet<string>? known = null)
    {
        return Setting().Replace(Variable().Replace(text, Shown), Shown);

        string Shown(Match match)
        {
            var (name, value) = (match.Groups["name"].Value, match.Groups["value"].Value);
            return !Is(name, value)
                ? match.Value
                : $"{match.Groups["lead"].Value}{name}{match.Groups["sign"].Value}"
                    + $"{(known is null || known.Contains(value) ? Hidden : HiddenAndChanged)}";
        }
    }

    /// <summary>Every confidential value of a text.</summary>
    public static IReadOnlySet<string> In(string text) =>
        Setting()
            .Matches(text)
            .Concat(Variable().Matches(text))
            .Where(match => Is(match.Groups["name"].Value, match.Groups["value"].Value))
            .Select(match => match.Groups["value"].Value)
            .ToHashSet(StringComparer.Ordinal);

    [GeneratedRegex("token|password|passwd|secret|credential|api-?key|client-key", RegexOptions.IgnoreCase, RegexTimeout.Milliseconds)]
    private static partial Regex SecretName();

    [GeneratedRegex(
        @"^['""]?(/.*|true|false|[0-9.]+[a-z]*|\[.*\]|\{.*\}|)['""]?$",
        RegexOptions.ExplicitCapture,
        RegexTimeout.Milliseconds
    )]
    private static partial Regex Harmless();

    /// <summary>Matches an environment variable in a pod's manifest, whose name and value are on two lines.</summary>
    [GeneratedRegex(
        @"^(?<lead>[ ]*- name: )(?<name>[A-Za-z0-9_]+)(?<sign>\n[ ]+value: )(?<value>\S.*)$",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture,
        RegexTimeout.Milliseconds
    )]
    private static partial Regex Variable();

    [GeneratedRegex(
        @"^(?<lead>[ ]*(- )?['""]?)(?<name>[A-Za-z0-9_.-]+)(?<sign>=|: )(?<value>\S.*)$",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture,
        RegexTimeout.Milliseconds
    )]
    private static partial Regex Setting();
}

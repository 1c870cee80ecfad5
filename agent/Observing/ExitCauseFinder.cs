using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Agent.Observing;

/// <summary>Picks the one line that says why a container exited. Pure.</summary>
public static partial class ExitCauseFinder
{
    private const int MaxLength = 300;

    /// <param name="reason">The runtime's reason for the exit. "Error" means only that the exit code is not zero.</param>
    /// <param name="message">The runtime's explanation, such as why a container could not be started.</param>
    /// <param name="log">The end of the container's log.</param>
    /// <returns>The cause; null if neither the runtime nor the log gives one.</returns>
    public static string? Of(string reason, string message, IReadOnlyList<string> log)
    {
        // Look for the line of a panic or fatal error, because the log then ends with the traces of all goroutines.
        var line = reason is not ("" or "Error")
            ? $"{reason} {message}"
            : log.LastOrDefault(Fatal().IsMatch) ?? log.LastOrDefault(text => !string.IsNullOrWhiteSpace(text)) ?? "";
        line = UrlPasswordRedactor.Hide(KlogHeader().Replace(line, "").Trim());
        return line.Length == 0 ? null : EscapedText.OfLine(line.Length <= MaxLength ? line : $"{line[..MaxLength]}...");
    }

    [GeneratedRegex("""^(panic: |fatal error: |F\d{4} |\{"level":"fatal")""", RegexOptions.ExplicitCapture, RegexTimeout.Milliseconds)]
    private static partial Regex Fatal();

    [GeneratedRegex(@"^[IWEF]\d{4} [^\]]*\] ", RegexOptions.ExplicitCapture, RegexTimeout.Milliseconds)]
    private static partial Regex KlogHeader();
}

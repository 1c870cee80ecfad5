using System.Text;
using Cpctl.Api.Contract;

namespace Cpctl.Workstation.Ssh;

/// <summary>A script for a host's sh, which runs as root with <c>set -eu</c>.</summary>
/// <param name="Text">A constant. Values reach it only as <paramref name="Arguments"/> or on standard input.</param>
/// <param name="Arguments">The values of $1, $2 and so on.</param>
internal sealed record RemoteScript(string Text, params IReadOnlyList<string> Arguments)
{
    /// <summary>Opens the script's standard input, a stream whose length is known; null for no input.</summary>
    public Func<Stream>? Input { get; init; }

    /// <summary>Variables of the script's environment, each as NAME=VALUE.</summary>
    public IReadOnlyList<string> Variables { get; init; } = [];

    /// <summary>Receives each line of standard output, which is then not kept in the result.</summary>
    public Action<string>? OnOutput { get; init; }

    /// <summary>Receives each line of standard error.</summary>
    public Action<string>? OnError { get; init; }

    public static RemoteScript Cpctl(params IReadOnlyList<string> arguments) => new("cpctl \"$@\"", arguments);

    public RemoteScript With(string input) => this with { Input = () => new MemoryStream(Encoding.UTF8.GetBytes(input)) };

    /// <summary>Returns shell code that runs the script with its arguments in a subshell.</summary>
    public string ToSubshell()
    {
        var exports = string.Concat(Variables.Select(variable => $"export {Quote(variable)}\n"));
        return $"(\nset -eu -- {string.Join(' ', Arguments.Select(Quote))}\n{exports}{Text.ReplaceLineEndings("\n")}\n)";
    }

    private static string Quote(string value) => $"'{value.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}

/// <summary>How a script ended, and what it printed.</summary>
internal sealed record RemoteScriptResult(int ExitCode, string Output, string Error)
{
    private const int QuotedLines = 12;

    /// <returns>The standard output.</returns>
    /// <exception cref="CpctlException">The script failed.</exception>
    public string OrThrow(string work) => ExitCode == 0 ? Output : throw Failure(work);

    /// <summary>The error that the host's cpctl printed, or else one that quotes the script's last lines.</summary>
    public CpctlException Failure(string work)
    {
        var lines = Error.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var what = Array.FindLastIndex(lines, line => line.StartsWith("error: ", StringComparison.Ordinal));
        var why = Array.FindLastIndex(lines, line => line.StartsWith("  why: ", StringComparison.Ordinal));
        var remedy = Array.FindLastIndex(lines, line => line.StartsWith("  do:  ", StringComparison.Ordinal));
        if (what >= 0 && why > what && remedy > why)
        {
            var code = Enum.IsDefined((ExitCode)ExitCode) ? (ExitCode)ExitCode : Api.Contract.ExitCode.Failed;
            return new(code, $"{work} failed: {lines[what]["error: ".Length..]}", Block(lines[why..remedy]), Block(lines[remedy..]));
        }

        return new(
            Api.Contract.ExitCode.Failed,
            $"{work} failed",
            lines.Length == 0 ? $"exit code {ExitCode}" : string.Join('\n', lines.TakeLast(QuotedLines)),
            Error.Contains("No space left on device", StringComparison.Ordinal)
                ? "Free some disk space on the host, and run the same command again."
                : "Correct the cause, and run the same command again."
        );
    }

    private static string Block(string[] lines) => string.Join('\n', lines.Select(line => line[Math.Min(line.Length, "  why: ".Length)..]));
}

using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Cli.Terminal;

/// <summary>Prints an error for the user: what happened, why, and what to do about it.</summary>
internal static class CliErrorWriter
{
    public static void Write(TerminalWriter error, CpctlException exception)
    {
        error.WriteLine($"error: {exception.What}");
        WriteBlock(error, "why", exception.Why);
        WriteBlock(error, "do", exception.Remedy);
    }

    /// <summary>Prints an unexpected exception in full, because only its stack trace locates the fault.</summary>
    public static void WriteUnexpected(TerminalWriter error, Exception exception)
    {
        error.WriteLine($"error: {UrlPasswordRedactor.Hide(exception.Message)}");
        WriteBlock(error, "why", "this is an unexpected error; the details below show where it occurred");
        WriteBlock(
            error,
            "do",
            "Run the same command again: it continues where it stopped. If it fails again, report the error with these lines."
        );
        error.WriteLine($"{new IndentedText(UrlPasswordRedactor.Hide(exception.ToString()), 2)}");
    }

    private static void WriteBlock(TerminalWriter error, string label, string text)
    {
        if (text.Length == 0)
            return;
        error.WriteLine($"  {label + ":", -5}{new IndentedText(text, 7)}");
    }
}

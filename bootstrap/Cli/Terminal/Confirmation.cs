using Cpctl.Api.Contract;

namespace Cpctl.Cli.Terminal;

/// <summary>Asks a person whether a command is meant.</summary>
internal static class Confirmation
{
    /// <param name="console">Where to ask.</param>
    /// <param name="command">Its name, as in "reset".</param>
    /// <param name="plan">What it is about to do.</param>
    /// <param name="answer">What has to be typed.</param>
    /// <exception cref="CpctlException">Bad input (2): there is nobody to ask, or the answer was another one.</exception>
    public static void Ask(CliConsole console, string command, string plan, string answer)
    {
        if (!console.InIsTerminal)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"{command} needs a confirmation",
                "standard input is not a terminal",
                "Check with --dry-run what would be done, then add --yes."
            );
        }
        console.Error.WriteLine(plan);
        console.Error.Write($"Type {answer} to continue: ");
        if (console.In.ReadLine()?.Trim() != answer)
            throw new CpctlException(ExitCode.BadInput, "not confirmed", "the answer does not match", "Nothing was changed.");
    }
}

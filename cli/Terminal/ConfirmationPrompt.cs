using Cpctl.Api.Contract;

namespace Cpctl.Cli.Terminal;

internal static class ConfirmationPrompt
{
    /// <param name="command">The command's name, such as "reset".</param>
    /// <param name="plan">A description of what the command will do.</param>
    /// <param name="answer">The text that the user must type.</param>
    /// <exception cref="CpctlException">Exit code 2: standard input is not a terminal, or the answer does not match.</exception>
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

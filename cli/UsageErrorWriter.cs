using System.CommandLine;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Cli.Terminal;

namespace Cpctl.Cli;

/// <summary>Prints all parse errors of a command line, and the command that shows its help.</summary>
internal static class UsageErrorWriter
{
    public static int Write(ParseResult parsed, TerminalWriter error)
    {
        foreach (var message in parsed.Errors.Select(problem => UrlPasswordRedactor.Hide(problem.Message)).Distinct())
            error.WriteLine($"error: {message}");
        var path = new List<string>();
        for (var result = parsed.CommandResult; result is not null; result = result.Parent as System.CommandLine.Parsing.CommandResult)
            path.Insert(0, result.Command is RootCommand ? CommandTree.ProgramName : result.Command.Name);
        error.WriteLine($"See: {string.Join(' ', path)} --help");
        return (int)ExitCode.BadInput;
    }
}

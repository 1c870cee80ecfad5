using System.CommandLine;

namespace Cpctl.Cli.Options;

internal static class CommandNameFormatter
{
    /// <summary>The words that select a command, without the program's name: "token create".</summary>
    public static string Of(Command command) =>
        command.Parents.FirstOrDefault() is Command parent and not RootCommand ? $"{Of(parent)} {command.Name}" : command.Name;
}

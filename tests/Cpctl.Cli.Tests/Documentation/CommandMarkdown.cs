using System.CommandLine;
using System.Globalization;
using System.Text;
using static Cpctl.Cli.Tests.Documentation.CommandReference;

namespace Cpctl.Cli.Tests.Documentation;

/// <summary>Generates docs/commands.md from the command tree.</summary>
internal static class CommandMarkdown
{
    public static string Of(RootCommand root)
    {
        var text = new StringBuilder(
            """
            # Commands

            <!-- Generated from the command tree. Change the commands, not this page. -->

            Every command has `--help`. The [man page](man/cpctl.1) has the same content as this page.

            ## Exit codes

            | code | meaning |
            |---|---|

            """
        );
        foreach (var (code, meaning) in ExitCodes)
            text.Append(CultureInfo.InvariantCulture, $"| {(int)code} | {meaning} |\n");
        text.Append(
            "| 130 | Interrupted. Completed steps are recorded; run the same command again to continue. |\n\nWhere the exit codes of a command mean more, its section says so.\n"
        );
        foreach (var (path, command) in Commands(root).Skip(1))
        {
            var depth = path.Count(letter => letter == ' ');
            text.Append(
                CultureInfo.InvariantCulture,
                $"\n{new string('#', depth + 1)} {path}\n\n{Escaped(command.Description)}\n\n```\n{Usage(path, command)}\n```\n"
            );
            Table(
                text,
                "argument",
                command.Arguments.Where(argument => !argument.Hidden).Select(argument => (Name(argument), Description(argument)))
            );
            Table(text, "option", OptionsOf(command).Select(option => (Names(option), Description(option))));
            foreach (var (literal, block) in Blocks(command))
                text.Append(literal ? $"\n```\n{block}\n```\n" : $"\n{Escaped(block)}\n");
        }

        return text.ToString();
    }

    private static void Table(StringBuilder text, string heading, IEnumerable<(string Name, string Description)> entries)
    {
        var rows = string.Concat(entries.Select(row => $"| `{Cell(row.Name)}` | {Cell(Escaped(row.Description))} |\n"));
        if (rows.Length > 0)
            text.Append(CultureInfo.InvariantCulture, $"\n| {heading} | meaning |\n|---|---|\n{rows}");
    }

    private static string Cell(string text) => text.Replace("|", "\\|", StringComparison.Ordinal);

    /// <summary>Escapes text outside of backticks that Markdown would treat as a tag or as emphasis.</summary>
    private static string Escaped(string? text) =>
        string.Join(
            '`',
            (text ?? "")
                .Split('`')
                .Select(
                    (part, index) =>
                        index % 2 == 1
                            ? part
                            : part.Replace("<", "&lt;", StringComparison.Ordinal).Replace("*", "\\*", StringComparison.Ordinal)
                )
        );
}

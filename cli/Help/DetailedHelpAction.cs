using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace Cpctl.Cli.Help;

/// <summary>Prints the program's commands in groups, or one command's standard help followed by its details.</summary>
internal sealed class DetailedHelpAction(HelpAction standard) : SynchronousCommandLineAction
{
    private const int NameWidth = 14;

    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        var (command, output) = (parseResult.CommandResult.Command, parseResult.InvocationConfiguration.Output);
        if (command is RootCommand)
        {
            WriteGroups(command, output);
            return 0;
        }

        // Hide the parent command's arguments, which no subcommand takes. The help would otherwise show `cpctl restore [<file>] objects`.
        foreach (var argument in command.Parents.OfType<Command>().SelectMany(parent => parent.Arguments))
            argument.Hidden = true;
        var code = standard.Invoke(parseResult);
        if (command is CommandWithLongHelp { Details: var details })
            output.WriteLine(details);
        return code;
    }

    private void WriteGroups(Command root, TextWriter output)
    {
        WriteWrapped(output, "", root.Description);
        foreach (var (title, names) in CommandGroups.All)
        {
            output.WriteLine($"\n{title}:");
            foreach (var name in names)
                WriteWrapped(output, $"  {name}".PadRight(NameWidth), root.Subcommands.First(command => command.Name == name).Description);
        }

        output.WriteLine($"\nUsage:\n  {root.Name} <command> [options]\n\nUse \"{root.Name} <command> --help\" to read about a command.");
    }

    /// <summary>Writes a label and a text, whose further lines are indented by the label's width.</summary>
    private void WriteWrapped(TextWriter output, string label, string? text)
    {
        // A terminal that does not know its size reports a width of 0.
        var (line, width) = (label, standard.MaxWidth > 0 ? standard.MaxWidth : int.MaxValue);
        foreach (var word in (text ?? "").Split(' '))
        {
            if (line.Length > label.Length && line.Length + word.Length > width)
            {
                output.WriteLine(line.TrimEnd());
                line = new string(' ', label.Length);
            }

            line = $"{line}{word} ";
        }

        output.WriteLine(line.TrimEnd());
    }
}

using System.CommandLine;

namespace Cpctl.Cli.Help;

/// <summary>A command whose --help prints a longer text in addition to its one-line description.</summary>
internal sealed class CommandWithLongHelp(string name, string description, string details) : Command(name, description)
{
    /// <summary>The full description, with examples.</summary>
    public string Details { get; } = details;
}

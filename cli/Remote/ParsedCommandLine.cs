using System.CommandLine;
using System.CommandLine.Parsing;
using Word = System.CommandLine.Parsing.Token;

namespace Cpctl.Cli.Remote;

/// <summary>Looks up the options and arguments of a parsed command line by the names in <see cref="CommandPlacementTable"/>.</summary>
internal sealed class ParsedCommandLine(ParseResult parsed)
{
    /// <summary>Whether the command changes something: it has a --dry-run option, and its --drill option, if any, is given.</summary>
    public bool IsWrite => HasOption("--dry-run") && (!HasOption("--drill") || HasFlag("--drill"));

    public bool HasFlag(string name) =>
        parsed.CommandResult.Command.Options.OfType<Option<bool>>().Any(flag => flag.Name == name && parsed.GetValue(flag));

    /// <summary>The words that the user gave as the values of an option or an argument.</summary>
    public IReadOnlyList<Word> Tokens(string? name) =>
        [.. parsed.CommandResult.Children.Where(child => name is not null && NameOf(child) == name).SelectMany(child => child.Tokens)];

    public string? Value(string? name) => Tokens(name) is [var first, ..] ? first.Value : null;

    /// <summary>Returns the command line without the given options and their values. Drops "--", so options can be appended.</summary>
    public List<Word> Without(IReadOnlyList<string?> options)
    {
        var values = options.SelectMany(Tokens).ToList();
        var names = parsed
            .CommandResult.Command.Options.Where(option => options.Contains(option.Name))
            .SelectMany(option => option.Aliases.Append(option.Name))
            .ToList();
        return
        [
            .. parsed.Tokens.Where(token =>
                token.Type != TokenType.DoubleDash
                && !(token.Type == TokenType.Option && names.Contains(token.Value))
                && !values.Exists(value => ReferenceEquals(value, token))
            ),
        ];
    }

    private bool HasOption(string name) => parsed.CommandResult.Command.Options.Any(option => option.Name == name);

    private static string? NameOf(SymbolResult result) =>
        result switch
        {
            OptionResult option => option.Option.Name,
            ArgumentResult argument => argument.Argument.Name,
            _ => null,
        };
}

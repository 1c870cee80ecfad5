using System.CommandLine;
using System.CommandLine.Parsing;

namespace Cpctl.Cli.Options;

/// <summary>
/// The names that options had in earlier releases, which still work. System.CommandLine can't hide an alias, so these names are added as
/// aliases only during parsing; help and completion never show them.
/// </summary>
internal static class FormerOptionNames
{
    private static readonly (string Name, string[] Former, string[] Commands)[] Renames =
    [
        ("--filename", ["--config", "-c"], ["bootstrap", "preflight", "render", "images list", "images pull", "images save"]),
        ("--ca-cert-hash", ["--authority-pin"], ["backup open", "backup diff", "restore", "restore objects", "recover"]),
        ("--ttl", ["--valid-for"], ["certs break-glass", "release build"]),
        ("--ttl", ["--for"], ["backup open"]),
        ("--version", ["--kubernetes"], ["config init", "upgrade plan", "upgrade rehearse"]),
        ("--etcd", ["--etcd-version"], ["upgrade plan"]),
        ("--registry-credentials", ["--credentials"], ["images pull", "release build", "release verify", "release publish"]),
        ("--pki", ["--authorities"], ["bootstrap", "certs rotate"]),
        ("--ca-file", ["--ca"], ["certs inspect"]),
    ];

    public static ParseResult Parse(RootCommand root, IReadOnlyList<string> arguments)
    {
        var added = AddTo(root);
        var parsed = root.Parse(arguments);
        foreach (var (option, alias) in added)
            option.Aliases.Remove(alias);
        return parsed;
    }

    /// <summary>Adds options' former names as aliases in a command and its subcommands, and returns the added aliases.</summary>
    public static List<(Option Option, string Alias)> AddTo(Command command)
    {
        var added = Of(command).ToList();
        foreach (var (option, alias) in added)
            option.Aliases.Add(alias);
        return [.. added, .. command.Subcommands.SelectMany(AddTo)];
    }

    /// <summary>Translates an option to its former name when forwarding a command, because the node's cpctl may be older.</summary>
    public static string ForNode(ParseResult parsed, System.CommandLine.Parsing.Token token) =>
        Of(parsed.CommandResult.Command)
            // Forward --version unchanged: in the commands that run on a node, older releases accept only that name.
            .Where(former => former.Option.Name != "--version")
            .Where(former => token.Type == TokenType.Option && former.Option.Aliases.Append(former.Option.Name).Contains(token.Value))
            .Select(former => former.Alias)
            .FirstOrDefault(token.Value);

    private static IEnumerable<(Option Option, string Alias)> Of(Command command)
    {
        var path = CommandNameFormatter.Of(command);
        foreach (var (name, former, commands) in Renames)
        {
            if (Array.IndexOf(commands, path) < 0 || command.Options.FirstOrDefault(one => one.Name == name) is not { } option)
                continue;
            foreach (var alias in former)
                yield return (option, alias);
        }
    }
}

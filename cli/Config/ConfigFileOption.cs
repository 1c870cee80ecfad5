using System.CommandLine;
using Cpctl.Cli.Options;

namespace Cpctl.Cli.Config;

/// <summary>The option -f of <c>cpctl config</c>. Earlier releases took the file as an argument, which still works.</summary>
internal sealed class ConfigFileOption
{
    private readonly Option<string?> _option;
    private readonly Argument<string?> _argument;

    public ConfigFileOption(Command command, string what)
    {
        _option = command.AddText("--filename", "FILE", $"{what}; - for standard input. Required.", "-f");
        _argument = command.AddOptionalArgument<string?>("file", "The same as --filename.");
        _argument.Hidden = true;
        command.Validators.Add(result =>
        {
            if ((result.GetResult(_option) is null) == (result.GetResult(_argument) is null))
                result.AddError("Specify one file with --filename.");
        });
    }

    public string Of(ParseResult parsed) => parsed.GetValue(_option) ?? parsed.GetValue(_argument)!;
}

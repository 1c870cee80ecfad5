using System.CommandLine;
using Cpctl.Cli.Terminal;

namespace Cpctl.Cli.Options;

/// <summary>The option -o table|json|yaml, shared by all commands that print a result.</summary>
internal sealed class OutputOption : Option<string>
{
    public OutputOption()
        : base("--output", "-o")
    {
        Description = "Output format.";
        DefaultValueFactory = _ => "table";
        this.AcceptOnlyFromAmong("table", "json", "yaml");
    }

    public OutputFormat Of(ParseResult parsed) =>
        parsed.GetValue(this) switch
        {
            "json" => OutputFormat.Json,
            "yaml" => OutputFormat.Yaml,
            _ => OutputFormat.Table,
        };
}

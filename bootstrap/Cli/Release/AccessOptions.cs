using System.CommandLine;

namespace Cpctl.Cli.Release;

/// <summary>How servers are reached, on the command line.</summary>
internal sealed class AccessOptions
{
    private readonly Option<string?> _credentials = new("--credentials")
    {
        Description = "Credentials for registries, in the format of Docker's config.json. [default: none]",
        HelpName = "FILE",
    };

    private readonly Option<string?> _caFile = new("--ca-file")
    {
        Description = "PEM certificates of CAs to trust besides those of this machine.",
        HelpName = "FILE",
    };

    public void AddTo(Command command)
    {
        command.Add(_credentials);
        command.Add(_caFile);
    }

    public ReleaseHandler Handler(CliServices services, ParseResult parsed) =>
        new(services, parsed.GetValue(_caFile), parsed.GetValue(_credentials));
}

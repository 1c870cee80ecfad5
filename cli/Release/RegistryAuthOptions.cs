using System.CommandLine;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Release;

/// <summary>The options of <c>cpctl release</c> for reaching registries and servers: credentials and additional CAs.</summary>
internal sealed class RegistryAuthOptions(Command command)
{
    private readonly Option<string?> _credentials = command.AddText(
        "--registry-credentials",
        "FILE",
        "Credentials for registries, in the format of Docker's config.json. [default: none]"
    );

    private readonly Option<string?> _caFile = command.AddText(
        "--ca-file",
        "FILE",
        "PEM certificates of CAs to trust besides those of this machine."
    );

    public ReleaseHandler Handler(CliServices services, ParseResult parsed) =>
        new(services, parsed.GetValue(_caFile), parsed.GetValue(_credentials));
}

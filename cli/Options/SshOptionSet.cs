using System.CommandLine;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Cli.Options;

/// <summary>The command-line options shared by all commands that use ssh.</summary>
internal sealed class SshOptionSet(Command command)
{
    private readonly Option<string?> _config = command.AddText(
        "--ssh-config",
        "FILE",
        "Configuration file of ssh. [default: ~/.ssh/config]"
    );

    private readonly Option<bool> _acceptNew = command.AddFlag(
        "--accept-new-host-keys",
        "Accept and remember the keys of hosts that ssh does not know yet. A changed key is still refused."
    );

    public IEnumerable<Option> All => [_config, _acceptNew];

    public SshOptions Of(ParseResult parsed) => new(parsed.GetValue(_config), parsed.GetValue(_acceptNew));
}

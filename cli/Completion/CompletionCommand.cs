using System.CommandLine;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Completion;

internal static class CompletionCommand
{
    public static Command Create(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "completion",
            "Print a shell completion script.",
            """
            bash:  source <(cpctl completion bash)
            zsh:   source <(cpctl completion zsh)
            fish:  cpctl completion fish | source
            """
        );
        var shell = command.AddArgument<string>("shell", "Shell: bash, zsh or fish.");
        shell.AcceptOnlyFromAmong("bash", "zsh", "fish");
        command.SetAction(parsed => services.Console.Out.Write(CompletionScripts.For(parsed.GetRequiredValue(shell))));
        return command;
    }
}

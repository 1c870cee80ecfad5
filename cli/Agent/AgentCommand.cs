using System.CommandLine;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Agent;

internal static class AgentCommand
{
    public static Command Create(CliServices services)
    {
        var command = new Command("agent", "Manages this node. Runs as a static pod; not for interactive use.") { Hidden = true };
        command.SetAction((_, cancellationToken) => AgentProcess.RunAsync(services, cancellationToken));
        return command;
    }
}

using System.CommandLine;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Operator;

internal static class OperatorCommand
{
    public static Command Create(CliServices services)
    {
        var command = new Command("operator", "Manages the cluster. Runs as a static pod; not for interactive use.") { Hidden = true };
        command.SetAction((_, cancellationToken) => OperatorProcess.RunAsync(services, cancellationToken));
        return command;
    }
}

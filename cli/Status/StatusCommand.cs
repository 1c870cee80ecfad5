using System.CommandLine;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Status;

internal static class StatusCommand
{
    public static Command Create(CliServices services)
    {
        var output = CommonOptions.Output();
        var kubeconfig = CommonOptions.Kubeconfig();
        var command = new DetailedCommand(
            "status",
            "Show the state of the control plane: nodes, revisions, etcd, conditions and certificate expiry.",
            """
            The command asks the API server. If that does not answer, it asks the agent of this node: run it as root on a
            control-plane node. The first line of the output names the source.
            Exit codes: 0 healthy, 1 degraded, 4 neither the API server nor an agent answers.

            Examples:
              cpctl status
              cpctl status -o json | jq -r '.problems[]'
            """
        )
        {
            output,
            kubeconfig,
        };
        command.SetAction(
            (parsed, cancellationToken) =>
                new StatusHandler(services, parsed.GetValue(kubeconfig)).RunAsync(output.Of(parsed), cancellationToken)
        );
        return command;
    }
}

using System.CommandLine;
using Cpctl.Api.Contract;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Overview;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;

namespace Cpctl.Cli.Status;

internal static class StatusCommand
{
    public static Command Create(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "status",
            "Show the state of the control plane: nodes, revisions, etcd, conditions and certificate expiry.",
            """
            The command asks the API server. If that does not answer, it asks a node's agent: give --cluster-file, or run it as
            root on a control-plane node. The first line of the output names the source.
            Exit codes: 0 healthy, 1 degraded, 4 neither the API server nor an agent answers.

            Examples:
              cpctl status
              cpctl status --watch
              cpctl status -o json | jq -r '.problems[]'
            """
        );
        var watch = command.AddFlag("--watch", "Keep showing the state until Ctrl+C. Without a terminal, print each change.", "-w");
        var output = command.AddOption(CommonOptions.Output());
        var kubeconfig = command.AddOption(CommonOptions.Kubeconfig());
        command.SetAction(
            (parsed, cancellationToken) =>
                parsed.GetValue(watch)
                    ? WatchAsync(services, kubeconfig.Of(parsed), output.Of(parsed), cancellationToken)
                    : new StatusHandler(services, kubeconfig.Of(parsed)).RunAsync(output.Of(parsed), cancellationToken)
        );
        return command;
    }

    private static Task<int> WatchAsync(
        CliServices services,
        ClusterTarget kubeconfig,
        OutputFormat format,
        CancellationToken cancellationToken
    ) =>
        format == OutputFormat.Table
            ? LiveViewRunner.RunAsync(services, kubeconfig, new StatusWatch(services.Console, services.Time).RunAsync, cancellationToken)
            : throw new CpctlException(
                ExitCode.BadInput,
                "--watch can't be combined with --output",
                "it prints only text",
                "Leave one of them out."
            );
}

using System.CommandLine;
using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;
using Cpctl.Cluster.Endpoint;
using Cpctl.KubeClient;

namespace Cpctl.Cli.Endpoint;

internal static class EndpointCommand
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    public static Command Create(CliServices services) =>
        new("endpoint", "Change the address at which people and new nodes reach the API.") { CreateMove(services) };

    private static CommandWithLongHelp CreateMove(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "move",
            "Move the cluster to another endpoint without downtime.",
            """
            Set up the name, the load balancer or spec.virtualIP first. The command sets spec.controlPlaneEndpoint and keeps the old
            host in the API servers' certificates. The cluster uses the old endpoint until every node reaches it through the new one.
            To cancel a move that waits, move to the old endpoint.

            Exit codes: 0 moved, 1 the timeout expired, 2 bad input, 3 the endpoint does not lead to this cluster.

            Examples:
              cpctl endpoint move api.example.org:6443 --dry-run
              cpctl endpoint move 10.0.0.10
            """
        );
        var endpoint = command.AddArgument<string>("endpoint", "The new endpoint, HOST:PORT. Without a port, 6443.");
        var partial = command.AddFlag(
            "--partial",
            "Move although this machine or some nodes can't reach the endpoint. At least one node must."
        );
        var dryRun = command.AddOption(
            CommonOptions.DryRun("Check the endpoint from this machine and show what would be set. Changes nothing.")
        );
        var limit = command.AddOption(DurationOption.Create("--timeout", "Stop waiting after this time. [default: 10m]"));
        var kubeconfig = command.AddOption(CommonOptions.Kubeconfig());
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var to = EndpointParser.Complete(parsed.GetRequiredValue(endpoint));
                using var api = ClusterConnection.Open(services, kubeconfig.Of(parsed));
                var move = new EndpointMoveRequester(api, services.Time, services.Console.Error);
                var result = await ApiErrorTranslator.ExplainAsync(() =>
                    move.RunAsync(to, parsed.GetValue(partial), parsed.GetValue(dryRun), parsed.GetValue(limit) ?? Limit, cancellationToken)
                );
                await services.Console.Out.WriteLineAsync(result);
                return (int)ExitCode.Done;
            }
        );
        return command;
    }
}

using System.CommandLine;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;
using Cpctl.Overview.Web;

namespace Cpctl.Cli.Overview;

/// <summary><c>cpctl ui</c>: serves the overview page until it is interrupted.</summary>
internal static class UiCommand
{
    public static CommandWithLongHelp Create(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "ui",
            "Show the control plane live in a browser.",
            """
            The command prints an address on 127.0.0.1 with a random token, and serves it until you press Ctrl+C.
            The page shows what your kubeconfig may read, and changes nothing.

            Examples:
              cpctl ui --kubeconfig cluster.kubeconfig
              cpctl ui --port 8080
            """
        );
        var port = command.AddOption(
            new Option<ushort>("--port") { Description = "Port on 127.0.0.1. [default: any free one]", HelpName = "PORT" }
        );
        var kubeconfig = command.AddOption(CommonOptions.Kubeconfig());
        command.SetAction(
            (parsed, cancellationToken) =>
                LiveViewRunner.RunAsync(
                    services,
                    kubeconfig.Of(parsed),
                    async (cluster, token) =>
                    {
                        await using var server = new OverviewServer(cluster);
                        var address = await server.StartAsync(parsed.GetValue(port), token);
                        await services.Console.Error.WriteLineAsync("Open this address in a browser. Ctrl+C ends the command.");
                        await services.Console.Out.WriteLineAsync(address.AbsoluteUri);
                        await Task.Delay(Timeout.InfiniteTimeSpan, services.Time, token);
                    },
                    cancellationToken
                )
        );
        return command;
    }
}

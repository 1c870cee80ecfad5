using System.CommandLine;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Join;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Progress;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.Pki.Joining;

namespace Cpctl.Cli.Node;

/// <summary><c>cpctl node userdata</c>: prints the user data with which a new machine joins as a worker at its first boot.</summary>
internal static class UserDataCommand
{
    private const string CloudInit = "cloud-init";

    public static CommandWithLongHelp Create(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "userdata",
            "Print user data with which new machines join as workers at their first boot.",
            """
            The user data contains a new token that admits only workers of the pool, as many as --count says, until it expires.
            The machine's image must have cpctl, containerd and a kubelet. On the machine, `journalctl -u cpctl-join` shows the join.

            Examples:
              cpctl node userdata --pool gpu > user-data
              cpctl node userdata --pool gpu --count 20 --ttl 2h --format ignition > worker.ign
            """
        );
        var pool = command.AddRequired("--pool", "NAME", "NodePool of the machines.");
        var format = command.AddOption(
            new Option<string>("--format") { Description = "Program that reads the user data.", DefaultValueFactory = _ => CloudInit }
        );
        format.AcceptOnlyFromAmong(CloudInit, "ignition");
        var count = command.AddOption(CommonOptions.WorkerCount("Number of machines that can join with it. [default: 1]"));
        var ttl = command.AddOption(DurationOption.Create("--ttl", "How long machines can join with it. [default: 24h]"));
        var dryRun = command.AddOption(CommonOptions.DryRun("Print user data with a token that admits nobody. Changes nothing."));
        var kubeconfig = command.AddOption(CommonOptions.Kubeconfig());
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                using var api = ClusterConnection.Open(services, kubeconfig.Of(parsed));
                var (name, workers) = (parsed.GetRequiredValue(pool), parsed.GetValue(count) ?? 1);
                var lifetime = parsed.GetValue(ttl) ?? BootstrapTokenStore.WorkerLifetime;
                var request = new JoinTokenCreator(api, services.Time)
                {
                    Count = workers,
                    Warn = new ConsoleDialog(services, "userdata").Warn,
                };
                var data = await request.CreateUserDataAsync(name, lifetime, parsed.GetValue(dryRun), cancellationToken);
                if (parsed.GetValue(format) == CloudInit)
                    await services.Console.Out.WriteAsync(data.CloudInit());
                else
                    ResultWriter.Write(services.Console.Out, OutputFormat.Json, data.Ignition());
                var expires = ReadableTime.Minutes(services.Time.GetUtcNow() + lifetime);
                await services.Console.Error.WriteLineAsync(
                    parsed.GetValue(dryRun)
                        ? "No token was created: no machine can join with this user data."
                        : $"Token {data.TokenId} admits {workers} {(workers == 1 ? "worker" : "workers")} to NodePool {name} until "
                            + $"{expires}. To revoke it: cpctl token delete {data.TokenId}"
                );
                return (int)ExitCode.Done;
            }
        );
        return command;
    }
}

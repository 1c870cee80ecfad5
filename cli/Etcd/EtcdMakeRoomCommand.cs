using System.CommandLine;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;
using Cpctl.Recovery.Repair;

namespace Cpctl.Cli.Etcd;

internal static class EtcdMakeRoomCommand
{
    public static Command Create(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "make-room",
            "Raise the quota of a full database for a while, so that you can stop what fills it.",
            """
            The agents restart the members one at a time, with a quarter more quota (at least 256 MiB more). A single member's
            restart interrupts the API. If the writer fills the room too, run the command again. The members return to
            spec.etcd.quotaBackendBytes by themselves when the data is below 75 % of it.
            The command refuses (exit code 3) if a member is unhealthy or the disk is too small.

            Examples:
              cpctl etcd make-room --dry-run
              cpctl etcd make-room && kubectl scale deployment reporter --replicas 0
            """
        );
        var keep = command.AddOption(DurationOption.Create("--keep", "Keep the room at least this long, at most 24h. [default: 30m]"));
        keep.Validators.Add(result =>
        {
            if (result.Tokens is [var token] && GoDuration.TryParse(token.Value, out var duration) && duration > TimeSpan.FromDays(1))
                result.AddError("--keep is at most 24h: raise spec.etcd.quotaBackendBytes to keep the room");
        });
        var dryRun = command.AddOption(CommonOptions.DryRun("Show the new quota and the order of restarts. Changes nothing."));
        command.SetAction(
            (parsed, cancellationToken) =>
                new EtcdQuotaIncreaseRequester(services, services.Console.Out.WriteLineAsync).RunAsync(
                    parsed.GetValue(keep) ?? TimeSpan.FromMinutes(30),
                    parsed.GetValue(dryRun),
                    cancellationToken
                )
        );
        return command;
    }
}

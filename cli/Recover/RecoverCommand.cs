using System.CommandLine;
using System.CommandLine.Parsing;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Progress;
using Cpctl.Cli.Services;
using Cpctl.Recovery.Quorum;

namespace Cpctl.Cli.Recover;

internal static class RecoverCommand
{
    public static Command Create(CliServices services)
    {
        var command = RecoverClusterCommand.Create(services);
        var quorum = CreateQuorum(services);

        // Reject options placed before `quorum`. The parser would ignore them, so `recover --dry-run quorum --yes` would really recover.
        quorum.Validators.Add(result =>
        {
            if (result.Parent is CommandResult parent && parent.Children.OfType<OptionResult>().Any(given => !given.Implicit))
                result.AddError("Write the options after quorum.");
        });
        command.Subcommands.Add(quorum);
        return command;
    }

    private static CommandWithLongHelp CreateQuorum(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "quorum",
            "Recover from a lost etcd quorum: make this node the only member.",
            """
            Run it on the surviving node with the newest data, or give --node. It keeps every entry in the etcd log of that node,
            including entries that the member did not yet know to be committed, and archives the old data. The API server then
            serves from this node alone. Other nodes join again; old ones do so by themselves.

            Before it starts, the command contacts every address that the node knows, even if the node's own etcd is down. It
            refuses (exit code 3) while a majority is present, when another survivor has newer data, or when the nodes named with
            --absent-are-off are not exactly the absent ones. A voter that accepts connections but cannot be queried counts as
            present. It also compares the node's last write with the backups at the cluster's destinations. If one is newer, or a
            destination can't be listed, it says so, and the recovered cluster begins with its backups paused.

            If the command is interrupted, run it again: it continues where it stopped. If voters that you declared off have come
            back in the meantime, switch them off first, or abort the recovery with --abort.

            Phases: preflight, stop, copy, replay, data, start, admission, done.
            Exit codes: 0 done, 1 failed, 2 invalid input, 3 refused as unsafe.

            Examples:
              cpctl recover quorum
              cpctl recover quorum --yes --absent-are-off cp2,cp3
              cpctl recover quorum --abort
            """
        );
        var yes = command.AddFlag("--yes", "Start the recovery. Without it, the command only shows the plan.", "-y");
        var off = command.AddList(
            "--absent-are-off",
            "NODE,NODE",
            "Names of all voters that do not answer. You confirm that they are switched off."
        );
        var abort = command.AddFlag(
            "--abort",
            "Abort an unfinished recovery and restart what it stopped. Refused once the old data is archived."
        );
        var dryRun = command.AddOption(
            CommonOptions.DryRun("Show the situation and what would be done. Changes nothing. [default without --yes]")
        );
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var arguments = new QuorumRecoveryArguments(
                    parsed.GetValue(yes),
                    parsed.GetValue(off) ?? [],
                    parsed.GetValue(dryRun),
                    parsed.GetValue(abort)
                );
                var recovery = new QuorumRecovery(services, new ConsoleDialog(services, "recover"));
                await services.Console.Out.WriteAsync(await recovery.RunAsync(arguments, cancellationToken));
            }
        );
        return command;
    }
}

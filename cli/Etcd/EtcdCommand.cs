using System.CommandLine;
using Cpctl.Cli.Backup;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;
using Cpctl.Recovery.Repair;

namespace Cpctl.Cli.Etcd;

internal static class EtcdCommand
{
    public static Command Create(CliServices services) =>
        new("etcd", "Inspect and maintain etcd members. Runs on a control-plane node; works without the API server.")
        {
            CreateStatus(services),
            CreateMembers(services),
            EtcdUsageCommand.Create(services),
            CreateDefragment(services),
            CreateMoveLeader(services),
            CreateAlarms(services),
            EtcdMakeRoomCommand.Create(services),
            CreateRepair(services),
            CreateInspect(services),
        };

    private static CommandWithLongHelp CreateStatus(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "status",
            "Show the health, database size and raft index of every member.",
            """
            The command asks the members directly. HOLES is the share of a database that defragmentation would free; the operator
            defragments databases as spec.etcd.defragmentation says.
            Exit codes: 0 all members are healthy and no alarm is raised, 1 otherwise, 4 no member answers.

            Examples:
              cpctl etcd status
              cpctl etcd status -o json | jq '.items[] | {name, dbSizeBytes}'
            """
        );
        var output = command.AddOption(CommonOptions.Output());
        command.SetAction((parsed, cancellationToken) => new EtcdStatusHandler(services).StatusAsync(output.Of(parsed), cancellationToken));
        return command;
    }

    private static Command CreateMembers(CliServices services)
    {
        var command = new Command("members", "List the members. Without a quorum, the list comes from a single member.");
        var output = command.AddOption(CommonOptions.Output());
        command.SetAction((parsed, cancellationToken) => new EtcdStatusHandler(services).ListAsync(output.Of(parsed), cancellationToken));
        return command;
    }

    private static CommandWithLongHelp CreateDefragment(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "defrag",
            "Defragment the databases of members, one at a time.",
            """
            Followers come first. The leader comes last, after leadership has moved to another member. A member does not serve
            requests while it is defragmented (about 6 s per GB), so the command refuses (exit code 3) unless every voter is
            healthy and up to date.

            Examples:
              cpctl etcd defrag --dry-run
              cpctl etcd defrag cp2
            """
        );
        var names = command.AddArgument(
            new Argument<string[]>("members") { Description = "Names or ids of members. [default: all]", Arity = ArgumentArity.ZeroOrMore }
        );
        var dryRun = command.AddOption(CommonOptions.DryRun("Show what would be done, in order. Changes nothing."));
        command.SetAction(
            (parsed, cancellationToken) =>
                new MemberMaintenance(services, services.Console.Out.WriteLineAsync).DefragmentAsync(
                    parsed.GetValue(names) ?? [],
                    parsed.GetValue(dryRun),
                    cancellationToken
                )
        );
        return command;
    }

    private static Command CreateMoveLeader(CliServices services)
    {
        var command = new Command("move-leader", "Move etcd's leadership to another member.");
        var name = command.AddOptionalArgument<string?>(
            "member",
            "Member that becomes the leader. [default: the healthy voter with the newest data]"
        );
        var dryRun = command.AddOption(CommonOptions.DryRun("Show which member would lead. Changes nothing."));
        command.SetAction(
            (parsed, cancellationToken) =>
                new MemberMaintenance(services, services.Console.Out.WriteLineAsync).MoveLeaderAsync(
                    parsed.GetValue(name),
                    parsed.GetValue(dryRun),
                    cancellationToken
                )
        );
        return command;
    }

    private static CommandWithLongHelp CreateAlarms(CliServices services)
    {
        var dryRun = CommonOptions.DryRun("Show which alarms would be disarmed. Changes nothing.");
        var disarm = new Command("disarm", "Disarm NOSPACE alarms.") { dryRun };
        disarm.SetAction(
            (parsed, cancellationToken) =>
                new MemberMaintenance(services, services.Console.Out.WriteLineAsync).DisarmAsync(parsed.GetValue(dryRun), cancellationToken)
        );
        var command = new CommandWithLongHelp(
            "alarms",
            "List or disarm the alarms that members have raised.",
            """
            When a database reaches its quota, etcd raises NOSPACE. The operator then compacts, defragments and disarms the alarm.
            This does not help if the objects themselves fill the quota: then run `cpctl etcd make-room`.

            Examples:
              cpctl etcd alarms
              cpctl etcd alarms disarm
            """
        );
        var output = command.AddOption(CommonOptions.Output());
        command.Add(disarm);
        command.SetAction((parsed, cancellationToken) => new EtcdStatusHandler(services).AlarmsAsync(output.Of(parsed), cancellationToken));
        return command;
    }

    private static CommandWithLongHelp CreateRepair(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "repair",
            "Replace a member whose keys differ from the others, and disarm the CORRUPT alarm.",
            """
            The command compares the hashes of all members' keys at one revision. It removes a member that differs from the
            majority of voters; a leader transfers its leadership first. The agent of the removed member archives its data, and
            the member joins again. When all remaining members hold the same keys, the command disarms the alarm. It needs neither
            the API server nor writes to etcd, which the alarm blocks. The command refuses (exit code 3) if no majority is known,
            or if the remaining members would have no quorum. After an interruption, run it again.

            Examples:
              cpctl etcd repair --dry-run
              cpctl etcd repair
              cpctl etcd repair cp2
            """
        );
        var member = command.AddOptionalArgument<string?>(
            "member",
            "Name or id of the member to replace. Required if no majority of members agrees."
        );
        var noWait = command.AddFlag("--no-wait", "Return at once instead of waiting until the member votes again.");
        var dryRun = command.AddOption(CommonOptions.DryRun("Compare the members and show the first step. Changes nothing."));
        command.SetAction(
            (parsed, cancellationToken) =>
                new MemberRepair(services, services.Console.Out.WriteLineAsync).RunAsync(
                    parsed.GetValue(member),
                    parsed.GetValue(dryRun),
                    !parsed.GetValue(noWait),
                    cancellationToken
                )
        );
        return command;
    }

    private static CommandWithLongHelp CreateInspect(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "inspect",
            "Check the database of a stopped member and summarise its contents.",
            """
            The command reads every page and key. It needs neither etcd nor a cluster.
            Exit codes: 0 intact, 1 damaged, 2 not a data directory, 3 etcd is running on it.

            Examples:
              cpctl etcd inspect /var/lib/etcd
              cpctl etcd inspect /var/lib/cpctl/archive/20260102T030405Z-etcd -o json
            """
        );
        var directory = command.AddArgument<string>("directory", "Data directory (--data-dir) of a stopped member.");
        var output = command.AddOption(CommonOptions.Output());
        command.SetAction(
            (parsed, cancellationToken) =>
                new OfflineInspectHandler(services).DataDirectoryAsync(parsed.GetValue(directory)!, output.Of(parsed), cancellationToken)
        );
        return command;
    }
}

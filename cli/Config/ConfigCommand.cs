using System.CommandLine;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Config;

internal static class ConfigCommand
{
    public static Command Create(CliServices services) =>
        new("config", "Start a configuration, validate it, print it with all defaults, or migrate it.")
        {
            ConfigInitCommand.Create(services),
            CreateValidate(services),
            CreatePrint(services),
            CreateMigrate(services),
        };

    private static CommandWithLongHelp CreateValidate(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "validate",
            "Check a configuration for a new cluster.",
            """
            The command applies the same rules as `cpctl bootstrap -f` and reports all problems at once, each with its line.
            For a valid file, it prints the next three times of each schedule: backups, drills and update windows.
            It needs no cluster and runs on any machine. To check a change of a running cluster, use `cpctl diff`.
            Exit codes: 0 valid, 2 the file has problems.

            Examples:
              cpctl config validate -f cluster.yaml
              helm template . | cpctl config validate -f -
            """
        );
        var file = new ConfigFileOption(command, "File with a ControlPlane object");
        command.SetAction((parsed, cancellationToken) => new ConfigHandler(services).ValidateAsync(file.Of(parsed), cancellationToken));
        return command;
    }

    private static CommandWithLongHelp CreatePrint(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "print",
            "Print a configuration with every default, as bootstrap would create it.",
            """
            The output is a complete ControlPlane object in YAML. If the file does not set spec.controlPlaneEndpoint or
            spec.images.cpctl, their values come from this machine, as with bootstrap, and the command says so.
            Exit codes: 0 done, 2 the file has problems.

            Examples:
              cpctl config print -f cluster.yaml
              cpctl config print -f cluster.yaml --node-ip 10.0.0.1 > complete.yaml
            """
        );
        var file = new ConfigFileOption(command, "File with a ControlPlane object");
        var ip = command.AddText("--node-ip", "IP", "Address of the first node, for spec.controlPlaneEndpoint. [default: this machine's]");
        command.SetAction(
            (parsed, cancellationToken) => new ConfigHandler(services).PrintAsync(file.Of(parsed), parsed.GetValue(ip), cancellationToken)
        );
        return command;
    }

    private static CommandWithLongHelp CreateMigrate(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "migrate",
            "Print a file with cpctl's objects in the current API version.",
            """
            The command replaces the apiVersion of each ControlPlane, NodePool and EtcdBackup. Comments, order and all other
            objects stay as they are. It needs no cluster and does not check the objects: use `cpctl config validate`.
            Exit codes: 0 done, 2 the file is not YAML.

            Examples:
              cpctl config migrate -f cluster.yaml > migrated.yaml
              cpctl config migrate -f cluster.yaml | kubectl diff -f -
            """
        );
        var file = new ConfigFileOption(command, "File with objects of cpctl");
        command.SetAction((parsed, cancellationToken) => new ConfigHandler(services).MigrateAsync(file.Of(parsed), cancellationToken));
        return command;
    }
}

using System.CommandLine;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Diff;

internal static class DiffCommand
{
    public static Command Create(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "diff",
            "Show what a changed configuration would do, before you apply it.",
            """
            The command lists what would be deleted, what changes and restarts in the control plane, on workers and in add-ons, which
            nodes are drained or rebooted, and each changed field. It applies the same rules as the operator, so that a configuration
            that the operator would reject is rejected here. It shows the effect of `kubectl apply`, and then that of `kubectl replace`
            if the cluster has settings that the file lacks. The command changes nothing.
            Exit codes: 0 the configuration can be applied, 2 the file has problems, 3 refused, 4 the cluster does not answer.

            Examples:
              cpctl diff -f cluster.yaml
              cpctl diff -f cluster.yaml --files
              cpctl diff -f cluster.yaml && kubectl apply -f cluster.yaml
            """
        );
        var file = command.AddRequired(
            "--filename",
            "FILE",
            "File with the ControlPlane, NodePools or ConfigMaps of manifest sets; - for standard input.",
            "-f"
        );
        var files = command.AddFlag("--files", "Also show how the files on the nodes change, as a unified diff.");
        var output = command.AddOption(CommonOptions.Output());
        var kubeconfig = command.AddOption(CommonOptions.Kubeconfig());
        command.SetAction(
            (parsed, cancellationToken) =>
                new DiffHandler(services, kubeconfig.Of(parsed)).RunAsync(
                    parsed.GetRequiredValue(file),
                    parsed.GetValue(files),
                    output.Of(parsed),
                    cancellationToken
                )
        );
        return command;
    }
}

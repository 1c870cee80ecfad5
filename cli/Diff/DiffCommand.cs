using System.CommandLine;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Diff;

internal static class DiffCommand
{
    public static Command Create(CliServices services)
    {
        var file = new Option<string>("--filename", "-f")
        {
            Description = "File with the ControlPlane object; - for standard input.",
            HelpName = "FILE",
            Required = true,
        };
        var files = new Option<bool>("--files") { Description = "Also show how the files on the nodes change, as a unified diff." };
        var output = CommonOptions.Output();
        var kubeconfig = CommonOptions.Kubeconfig();
        var command = new DetailedCommand(
            "diff",
            "Show what a changed configuration would do, before you apply it.",
            """
            The command lists the changed settings of each component, and what restarts on which nodes. It applies the same rules as
            the operator, so that a configuration that the operator would reject is rejected here. Settings that the file does not
            contain stay as they are. The command changes nothing.
            Exit codes: 0 the configuration can be applied, 2 the file has problems, 3 refused, 4 the cluster does not answer.

            Examples:
              cpctl diff -f cluster.yaml
              cpctl diff -f cluster.yaml --files
              cpctl diff -f cluster.yaml && kubectl apply -f cluster.yaml
            """
        )
        {
            file,
            files,
            output,
            kubeconfig,
        };
        command.SetAction(
            (parsed, cancellationToken) =>
                new DiffHandler(services, parsed.GetValue(kubeconfig)).RunAsync(
                    parsed.GetRequiredValue(file),
                    parsed.GetValue(files),
                    output.Of(parsed),
                    cancellationToken
                )
        );
        return command;
    }
}

using System.CommandLine;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Support;

internal static class SupportCommand
{
    public static Command Create(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "support",
            "Collect a diagnostics archive; secrets are redacted.",
            """
            From the API server, the archive contains the objects of the control plane, and the pods and events in kube-system and
            cpctl-system. From every node, it contains reports of the agent, etcd and the container runtime, journals, manifests,
            revisions, and logs and metrics of the control plane. Other nodes are reached through the pods of their agents,
            without a login. If the API server does not answer, the archive covers only this node. Secrets are never read. Keys,
            tokens and passwords in texts are redacted.
            Exit codes: 0 complete, 1 incomplete (the output lists what is missing), 3 the file exists, 4 nothing could be
            collected.

            Examples:
              cpctl support
              cpctl support --kubeconfig admin.conf -o problem.tar.gz
            """
        );
        var output = command.AddText(
            "--output",
            "FILE",
            "File to write; - writes to standard output. [default: cpctl-support-<time>.tar.gz in the current directory]",
            "-o"
        );
        var thisNode = command.AddFlag("--this-node", "Collect from this node only; contact neither the API server nor other nodes.");
        var megabytes = command.AddValue("--log-megabytes", "N", "Maximum size taken from the end of each log file, in megabytes.", 4);
        megabytes.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<int>() is < 1 or > 1024)
                result.AddError("--log-megabytes must be from 1 to 1024.");
        });
        var kubeconfig = command.AddOption(CommonOptions.Kubeconfig());
        command.SetAction(
            (parsed, cancellationToken) =>
                new SupportHandler(services).RunAsync(
                    parsed.GetValue(output),
                    kubeconfig.Of(parsed),
                    parsed.GetValue(thisNode),
                    parsed.GetValue(megabytes),
                    cancellationToken
                )
        );
        return command;
    }
}

using System.CommandLine;
using Cpctl.Adoption.Doctor;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Doctor;

internal static class DoctorCommand
{
    public static Command Create(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "doctor",
            "Examine a control plane of kubeadm or cpctl, and list its faults with their remedies. Repairs nothing.",
            $"""
            The command runs on a control-plane node. It reads the node's files, and asks etcd and the API with the
            node's own credentials. That takes five seconds at most. It lists what it could not check. It then examines the
            other nodes' machines for up to 20 seconds, each through a privileged pod that may pull cpctl's image, and that
            it deletes again. Machines that it can't examine are a notice. Certificates and manifests are those of this
            node, so run it on each one.
            Checks: {string.Join(",\n", DoctorChecks.All.Chunk(7).Select(line => string.Join(", ", line)))}.
            Exit codes: 0 nothing but notices, 1 a critical finding or a warning, 2 not root or no control-plane node,
            4 no fault was found, but not everything could be checked.

            Examples:
              cpctl doctor
              cpctl doctor --ignore backup -o json | jq -r '.findings[].message'
            """
        );
        var output = command.AddOption(CommonOptions.Output());
        var ignore = command.AddOption(
            new Option<string[]>("--ignore")
            {
                Description = "Show the findings of a check as notices, which do not change the exit code. Can be repeated.",
                HelpName = "CHECK",
            }
        );
        ignore.AcceptOnlyFromAmong([.. DoctorChecks.All]);
        var local = command.AddFlag("--local", "Do not examine the other nodes' machines. Creates no pods.");
        var machine = command.AddFlag("--machine", "Examine only one machine's kubelet, address and host. Works on a worker too.");
        command.SetAction(
            (parsed, cancellationToken) =>
                new DoctorHandler(services) { IsLocal = parsed.GetValue(local), IsMachineOnly = parsed.GetValue(machine) }.RunAsync(
                    parsed.GetValue(ignore) ?? [],
                    output.Of(parsed),
                    cancellationToken
                )
        );
        return command;
    }
}

using System.CommandLine;
using Cpctl.Bootstrap.Install;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Bootstrap;

internal static class BootstrapCommand
{
    public static Command Create(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "bootstrap",
            "Create a control plane with this machine as its first node.",
            """
            A temporary etcd starts the cluster. The node's own etcd member, managed like everything else by cpctl's agent and
            operator, then replaces it. If the command is interrupted, run it again: it continues where it stopped. When the node
            is complete, it says so and exits with 0.

            Phases: preflight, certificates, kubelet, etcd, api-server, objects, agent, revision, hand-over, done.
            Exit codes: 0 done, 1 failed, 2 invalid configuration or usage, 3 refused as unsafe.

            Examples:
              cpctl bootstrap -f cluster.yaml
              cpctl bootstrap -f cluster.yaml --pki ./pki
              cpctl bootstrap -f cluster.yaml --registry-credentials ~/.docker/config.json
              cpctl bootstrap -f cluster.yaml --manifest network.yaml --manifest storage.yaml
              cpctl bootstrap -f cluster.yaml --objects webhook-secret.yaml
              cpctl bootstrap --image registry.example.org/fork/cpctl:0.3.0
              cpctl bootstrap -f cluster.yaml --dry-run
            """
        );
        var config = command.AddText(
            "--filename",
            "FILE",
            "File with a ControlPlane object. [default: default settings, in the version of the installed kubelet]",
            "-f"
        );
        var name = command.AddOption(CommonOptions.NodeName());
        var ip = command.AddOption(CommonOptions.NodeIp());
        var image = command.AddOption(CommonOptions.Image());
        var authorities = command.AddText(
            "--pki",
            "DIRECTORY",
            "Directory with your own CAs in kubeadm's layout: ca.crt and ca.key, etcd/ca.*, front-proxy-ca.*. "
                + "[default: missing CAs are generated]"
        );
        var socket = command.AddOption(CommonOptions.CriSocket());
        var credentials = command.AddOption(CommonOptions.RegistryCredentials("Other nodes get them when they join."));
        var manifest = command.AddList(
            "--manifest",
            "FILE",
            "File with manifests that the cluster needs from the start, such as a network plugin; "
                + "adds them to spec.manifests. Repeatable."
        );
        var objects = command.AddList(
            "--objects",
            "FILE",
            "File with the Secrets and ConfigMaps that extraFilesFrom names in the configuration; "
                + "creates them in the cluster. Repeatable."
        );
        var ignore = command.AddOption(CommonOptions.Ignore());
        var dryRun = command.AddOption(
            CommonOptions.DryRun("Check this machine and the configuration, and show what would be done. Changes nothing.")
        );
        command.SetAction(
            (parsed, cancellationToken) =>
                new BootstrapHandler(services.WithRuntime(parsed.GetValue(socket))).RunAsync(
                    new BootstrapArguments(
                        parsed.GetValue(config),
                        parsed.GetValue(name),
                        parsed.GetValue(ip),
                        parsed.GetValue(dryRun),
                        parsed.GetValue(authorities)
                    )
                    {
                        Image = parsed.GetValue(image),
                        Ignored = parsed.GetValue(ignore) ?? [],
                        RegistryCredentials = parsed.GetValue(credentials),
                        Manifests = parsed.GetValue(manifest) ?? [],
                        Objects = parsed.GetValue(objects) ?? [],
                    },
                    cancellationToken
                )
        );
        return command;
    }
}

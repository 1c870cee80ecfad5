using System.CommandLine;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Config;

internal static class ConfigInitCommand
{
    public static DetailedCommand Create(CliServices services)
    {
        var file = new Argument<string>("file")
        {
            Description = "File to create; - for standard output.",
            DefaultValueFactory = _ => "cluster.yaml",
        };
        var version = Text("--kubernetes", "vX.Y.Z", "Version of Kubernetes. [default: that of this machine's kubelet]");
        var address = Text("--virtual-ip", "IP", "Free address in the nodes' network, at which clients reach the API.");
        var endpoint = Text("--endpoint", "HOST:PORT", "Load balancer or name at which clients reach the API.");
        var key = Text("--recovery-key", "FILE", "Where the new key for backups is created. [default: recovery.key beside the file]");
        var recipients = new Option<string[]>("--recipient", "-r")
        {
            Description = "Encrypt backups to a key that you have, and create none. Repeatable.",
            HelpName = "RECIPIENT",
            DefaultValueFactory = _ => [],
        };
        var patch = Text(
            "--patch",
            "FILE",
            "Further settings: a merge patch of the ControlPlane in YAML or JSON, in which null removes a field."
        );
        var dryRun = CommonOptions.DryRun("Print the configuration, with a placeholder for the new key, and create no file.");
        var command = new DetailedCommand(
            "init",
            "Write a configuration for a new cluster.",
            """
            The command writes a short, commented file with kube-proxy, DNS and scheduled backups. Unless you give a recipient, it
            also creates the recovery key that opens the backups: move that file away from the cluster. Without --virtual-ip or
            --endpoint, clients use the first node's address. The command overwrites no file, and needs no cluster.
            Exit codes: 0 done, 2 the options give no valid configuration, 3 a file exists.

            Examples:
              cpctl config init --virtual-ip 10.0.0.10
              cpctl config init prod.yaml --kubernetes v1.36.2 --endpoint api.example.org:6443 --recipient age1…
              echo 'spec: {imageRepository: registry.example.org}' | cpctl config init --patch -
            """
        )
        {
            file,
            version,
            address,
            endpoint,
            key,
            recipients,
            patch,
            dryRun,
        };
        command.SetAction(
            (parsed, cancellationToken) =>
                new ConfigInitHandler(services).RunAsync(
                    new ConfigInitRequest(
                        parsed.GetRequiredValue(file),
                        new(parsed.GetValue(version), parsed.GetRequiredValue(recipients))
                        {
                            Endpoint = parsed.GetValue(endpoint),
                            VirtualAddress = parsed.GetValue(address),
                        },
                        parsed.GetValue(key),
                        parsed.GetValue(patch),
                        parsed.GetValue(dryRun)
                    ),
                    cancellationToken
                )
        );
        return command;
    }

    private static Option<string?> Text(string name, string helpName, string description) =>
        new(name) { Description = description, HelpName = helpName };
}

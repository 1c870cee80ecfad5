using System.CommandLine;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Config;

internal static class ConfigInitCommand
{
    public static CommandWithLongHelp Create(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "init",
            "Write a configuration for a new cluster.",
            """
            The command writes a short, commented file with a pod network, kube-proxy, DNS and scheduled backups. Unless you give a
            recipient, it also creates the recovery key that opens the backups: keep that file away from the cluster.

            The first three --hosts get the control plane if they can share a virtual address, or if you give --virtual-ip or
            --endpoint. Otherwise only the first does, and clients use its address. The other hosts are workers; without any,
            the control plane runs workloads. The command changes no host, and overwrites no file.
            Exit codes: 0 done, 2 the options give no valid configuration, 3 a file exists or a login is refused,
            4 a host does not answer.

            Examples:
              cpctl config init --hosts admin@10.0.0.1 admin@10.0.0.2 admin@10.0.0.3
              cpctl config init --virtual-ip 10.0.0.10
              cpctl config init prod.yaml --version v1.36.2 --endpoint api.example.org:6443 --recipient age1…
              echo 'spec: {imageRepository: registry.example.org}' | cpctl config init --patch -
            """
        );
        var file = command.AddArgument<string>("file", "File to create; - for standard output.");
        file.DefaultValueFactory = _ => "cluster.yaml";
        var hosts = command.AddOption(
            new Option<string[]>("--hosts")
            {
                Description = "Examine these machines over ssh, and list them in the file for `cpctl apply`.",
                HelpName = "[USER@]ADDRESS",
                AllowMultipleArgumentsPerToken = true,
            }
        );
        var version = command.AddText(
            "--version",
            "vX.Y.Z",
            $"Version of Kubernetes. [default: that of the kubelet; for hosts without one, {SupportedReleases.TestedKubernetes}]"
        );
        var address = command.AddText("--virtual-ip", "IP", "Free address in the nodes' network, at which clients reach the API.");
        var endpoint = command.AddText("--endpoint", "HOST:PORT", "Load balancer or name at which clients reach the API.");
        var key = command.AddText(
            "--recovery-key",
            "FILE",
            "Where the new key for backups is created. [default: recovery.key beside the file]"
        );
        var recipients = command.AddList(
            "--recipient",
            "RECIPIENT",
            "Encrypt backups to a key that you have, and create none. Repeatable.",
            "-r"
        );
        var patch = command.AddText(
            "--patch",
            "FILE",
            "Further settings: a merge patch of the ControlPlane in YAML or JSON, in which null removes a field."
        );
        var dryRun = command.AddOption(
            CommonOptions.DryRun("Print the configuration, with a placeholder for the new key, and create no file.")
        );
        var ssh = new SshOptionSet(command);
        command.Validators.Add(result =>
        {
            foreach (var option in ssh.All.Where(one => result.GetResult(one) is { Implicit: false } && result.GetResult(hosts) is null))
                result.AddError($"{option.Name} works only with --hosts.");
        });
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
                        parsed.GetValue(dryRun),
                        parsed.GetValue(hosts) ?? [],
                        ssh.Of(parsed)
                    ),
                    cancellationToken
                )
        );
        return command;
    }
}

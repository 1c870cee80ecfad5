using System.CommandLine;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Bootstrap.Install;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Preflight;

internal static class PreflightCommand
{
    public static Command Create(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "preflight",
            "Check whether this machine can become a node.",
            """
            `cpctl bootstrap`, `cpctl join` and `cpctl restore` run the same checks before they change anything. Errors stop
            them, warnings do not. Every finding begins with the name of its check, which --ignore accepts.

            --fix loads kernel modules, sets sysctls, turns swap off, opens firewalld or ufw, keeps NetworkManager from the interfaces
            of pods, and archives the network configuration of an earlier cluster, now and for every boot.

            Exit codes: 0 ready, 1 not ready, 2 invalid configuration or usage, 3 something on this machine would be overwritten.

            Examples:
              cpctl preflight -f cluster.yaml
              cpctl preflight --fix --dry-run
              cpctl preflight --join lb.example:6443 --worker
              cpctl preflight --ignore machine-size -o json
            """
        );
        var config = command.AddText(
            "--filename",
            "FILE",
            "Configuration of the cluster to create here. [default: default settings, in the version of the installed kubelet]",
            "-f"
        );
        var join = command.AddText(
            "--join",
            "ENDPOINT",
            "Check for `cpctl join` instead of `cpctl bootstrap`; with HOST:PORT, also whether the control plane answers there."
        );
        join.Arity = ArgumentArity.ZeroOrOne;
        var worker = command.AddFlag("--worker", "With --join: check for a worker.");
        var pods = command.AddText(
            "--pod-subnet",
            "CIDR",
            "With --join: the cluster's `spec.networking.podSubnet`, which a firewall must allow."
        );
        var podNetwork = command.AddFlag("--pod-network", "With --join: the cluster has `spec.podNetwork`.");
        var firewall = command.AddFlag("--firewall", "With --join: check only the firewall, also on a node.");
        var name = command.AddOption(CommonOptions.NodeName());
        var ip = command.AddOption(CommonOptions.NodeIp());
        var image = command.AddOption(CommonOptions.Image());
        var socket = command.AddOption(CommonOptions.CriSocket());
        var ignore = command.AddOption(CommonOptions.Ignore());
        var fix = command.AddFlag("--fix", "Correct what a program can correct safely, then check.");
        var dryRun = command.AddOption(CommonOptions.DryRun("With --fix: show what would be corrected. Changes nothing."));
        var output = command.AddOption(CommonOptions.Output());
        command.Validators.Add(parsed =>
        {
            var isJoin = parsed.GetResult(join) is not null;
            if (isJoin && parsed.GetValue(config) is not null)
                parsed.AddError("--filename does not work with --join: the cluster has its configuration.");
            if (isJoin && parsed.GetValue(image) is not null)
                parsed.AddError("--image does not work with --join: the cluster has its image.");
            if (!isJoin && (parsed.GetValue(worker) || parsed.GetValue(firewall)))
                parsed.AddError($"{(parsed.GetValue(worker) ? worker : firewall).Name} works only with --join.");
            if (!isJoin && (parsed.GetValue(pods) is not null || parsed.GetValue(podNetwork)))
                parsed.AddError("--pod-subnet and --pod-network work only with --join: otherwise the configuration has them.");
            if (parsed.GetValue(pods)?.Split(',').Any(range => !IpRange.TryParse(range.Trim(), out _)) == true)
                parsed.AddError("--pod-subnet must be a range such as 10.244.0.0/16, or two separated by a comma.");
            if (!parsed.GetValue(fix) && parsed.GetValue(dryRun))
                parsed.AddError("--dry-run works only with --fix: without it, nothing is changed.");
        });
        command.SetAction(
            (parsed, cancellationToken) =>
                new PreflightHandler(services.WithRuntime(parsed.GetValue(socket))).RunAsync(
                    new PreflightArguments(
                        parsed.GetValue(config),
                        parsed.GetValue(name),
                        parsed.GetValue(ip),
                        parsed.GetValue(ignore) ?? []
                    )
                    {
                        Image = parsed.GetValue(image),
                        IsJoin = parsed.GetResult(join) is not null,
                        Endpoint = parsed.GetValue(join),
                        IsWorker = parsed.GetValue(worker),
                        PodSubnet = parsed.GetValue(pods),
                        HasPodNetwork = parsed.GetValue(podNetwork),
                        IsFirewallOnly = parsed.GetValue(firewall),
                    },
                    parsed.GetValue(fix),
                    parsed.GetValue(dryRun),
                    output.Of(parsed),
                    cancellationToken
                )
        );
        return command;
    }
}

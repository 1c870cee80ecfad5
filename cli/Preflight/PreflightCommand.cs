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
        var config = new Option<string?>("--filename", "-f")
        {
            Description =
                "Configuration of the cluster to create here. [default: default settings, in the version of the installed kubelet]",
            HelpName = "FILE",
        };
        var join = new Option<string?>("--join")
        {
            Description =
                "Check for `cpctl join` instead of `cpctl bootstrap`; with HOST:PORT, also whether the control plane answers there.",
            HelpName = "ENDPOINT",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var worker = new Option<bool>("--worker") { Description = "With --join: check for a worker." };
        var pods = new Option<string?>("--pod-subnet")
        {
            Description = "With --join: the cluster's `spec.networking.podSubnet`, which a firewall must allow.",
            HelpName = "CIDR",
        };
        var podNetwork = new Option<bool>("--pod-network") { Description = "With --join: the cluster has `spec.podNetwork`." };
        var firewall = new Option<bool>("--firewall") { Description = "With --join: check only the firewall, also on a node." };
        var (name, ip, socket, ignore) = (
            CommonOptions.NodeName(),
            CommonOptions.NodeIp(),
            CommonOptions.CriSocket(),
            CommonOptions.Ignore()
        );
        var image = CommonOptions.Image();
        var fix = new Option<bool>("--fix") { Description = "Correct what a program can correct safely, then check." };
        var dryRun = CommonOptions.DryRun("With --fix: show what would be corrected. Changes nothing.");
        var output = CommonOptions.Output();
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
        )
        {
            config,
            join,
            worker,
            pods,
            podNetwork,
            firewall,
            name,
            ip,
            image,
            socket,
            ignore,
            fix,
            dryRun,
            output,
        };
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

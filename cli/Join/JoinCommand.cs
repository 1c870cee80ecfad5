using System.CommandLine;
using Cpctl.Bootstrap.Join;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Join;

internal static class JoinCommand
{
    public static Command Create(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "join",
            "Join this machine to a cluster as a control-plane node or a worker.",
            """
            `cpctl token create` on a control-plane node prints the complete command. The token is sent only to a server that
            proves that it belongs to the cluster with this hash. You can run the command before the first node is complete: it
            waits for it. If the command is interrupted, run it again: it continues where it stopped. If the cluster refuses the
            machine, nothing on it changes.

            Phases: preflight, trust, identity, signers, certificates, kubelet, agent, revision, done.
            Exit codes: 0 done, 1 failed, 2 invalid token or usage, 3 refused as unsafe, 4 the endpoint does not answer.

            Examples:
              cpctl join lb.example:6443 --token abcdef.0123456789abcdef --ca-cert-hash sha256:...
              cpctl join lb.example:6443 --token-file - --ca-cert-hash sha256:... < token
            """
        );
        var endpoint = command.AddArgument(
            new Argument<string>("endpoint") { Description = "Address of the control plane, HOST:PORT.", HelpName = "ENDPOINT" }
        );
        var token = command.AddText(
            "--token",
            "TOKEN",
            "Join token from `cpctl token create`. Other users of this machine can see it in the process list; prefer --token-file."
        );
        var file = command.AddText("--token-file", "FILE", "File that contains the token; - reads standard input.");
        var hash = command.AddRequired(
            "--ca-cert-hash",
            "HASH",
            "Hash that identifies the cluster: sha256:HEX of the public key of its CA."
        );
        var name = command.AddOption(CommonOptions.NodeName());
        var ip = command.AddOption(CommonOptions.NodeIp());
        var socket = command.AddOption(CommonOptions.CriSocket());
        var worker = command.AddFlag("--worker", "Join as a worker. Requires a worker token.");
        var credentials = command.AddOption(CommonOptions.RegistryCredentials("[default: those of the cluster]"));
        var ignore = command.AddOption(CommonOptions.Ignore());
        var dryRun = command.AddOption(CommonOptions.DryRun("Check this machine, the cluster's identity and the token. Changes nothing."));
        command.Validators.Add(result =>
        {
            if (result.GetResult(token) is null == result.GetResult(file) is null)
                result.AddError("Specify either '--token' or '--token-file'.");
        });
        command.SetAction(
            async (parsed, cancellationToken) =>
                await new JoinHandler(services.WithRuntime(parsed.GetValue(socket))).RunAsync(
                    new JoinArguments(
                        parsed.GetRequiredValue(endpoint),
                        await JoinTokenReader.ReadAsync(parsed.GetValue(token), parsed.GetValue(file), services.Console, cancellationToken),
                        parsed.GetRequiredValue(hash),
                        parsed.GetValue(name),
                        parsed.GetValue(ip),
                        parsed.GetValue(worker)
                    )
                    {
                        Ignored = parsed.GetValue(ignore) ?? [],
                        RegistryCredentials = parsed.GetValue(credentials),
                    },
                    parsed.GetValue(dryRun),
                    cancellationToken
                )
        );
        return command;
    }
}

using System.CommandLine;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Render;

internal static class RenderCommand
{
    public static Command Create(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "render",
            "Write the files that bootstrap would create to a directory.",
            """
            The directory receives manifests, the configuration of the kubelet and the components, and sample certificates. The
            CAs that sign these are discarded; bootstrap generates its own. The command needs neither root nor a container
            runtime, and changes nothing else.

            Example:
              cpctl render -f cluster.yaml --output ./rendered --node-name cp1 --node-ip 10.0.0.1
            """
        );
        var config = command.AddRequired("--filename", "FILE", "File with a ControlPlane object.", "-f");
        var output = command.AddRequired("--output", "DIR", "Directory to write to. It must be empty or not exist.", "-o");
        var name = command.AddOption(CommonOptions.NodeName());
        var ip = command.AddOption(CommonOptions.NodeIp());
        command.SetAction(
            (parsed, cancellationToken) =>
                new RenderHandler(services).RunAsync(
                    parsed.GetRequiredValue(config),
                    parsed.GetRequiredValue(output),
                    parsed.GetValue(name),
                    parsed.GetValue(ip),
                    cancellationToken
                )
        );
        return command;
    }
}

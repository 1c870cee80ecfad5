using System.CommandLine;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;

namespace Cpctl.Cli;

internal static class VersionCommand
{
    public static Command Create(CliServices services)
    {
        var command = new Command("version", "Show the version of cpctl.");
        var output = command.AddOption(CommonOptions.Output());
        command.SetAction(parsed =>
        {
            var format = output.Of(parsed);
            if (format == OutputFormat.Table)
            {
                services.Console.Out.WriteLine($"cpctl {BuildInfo.Version}");
                return;
            }

            ResultWriter.Write(
                services.Console.Out,
                format,
                new JsonObject
                {
                    ["version"] = BuildInfo.Version,
                    ["commit"] = BuildInfo.Commit,
                    ["built"] = Rfc3339.Seconds(BuildInfo.BuiltAt),
                    ["runtime"] = System.Runtime.InteropServices.RuntimeInformation.FrameworkDescription,
                }
            );
        });
        return command;
    }
}

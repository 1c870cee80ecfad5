using System.CommandLine;
using Cpctl.Dev.Releasing;
using Cpctl.DevCluster;
using Cpctl.NodeLocal.Images;

namespace Cpctl.Dev.Commands;

internal static class ReleaseCommand
{
    public static Command Create()
    {
        var repository = new Option<string?>("--image-repository")
        {
            Description = "Where the image will be pushed to and pulled from, without a tag: built into the program. [default: none]",
            HelpName = "REGISTRY/NAME",
        };
        var revision = new Option<string>("--revision")
        {
            Description = "The commit to release.",
            HelpName = "COMMIT",
            DefaultValueFactory = _ => "HEAD",
        };
        var architectures = new Option<string[]>("--architecture")
        {
            Description = "One or several of amd64 and arm64.",
            AllowMultipleArgumentsPerToken = true,
            DefaultValueFactory = _ => [.. MachineArchitecture.All.Select(architecture => architecture.Name)],
        };
        architectures.AcceptOnlyFromAmong([.. MachineArchitecture.All.Select(architecture => architecture.Name)]);
        var key = new Option<string?>("--sign") { Description = "Sign the checksums with this secret key of minisign.", HelpName = "FILE" };
        var output = new Option<string?>("--output")
        {
            Description = "An empty folder for the files. [default: artifacts/release/VERSION]",
            HelpName = "FOLDER",
        };
        var command = new Command(
            "release",
            "Make tarballs, packages and the image of one commit, with checksums, a signature and what they are made of."
        )
        {
            repository,
            revision,
            architectures,
            key,
            output,
        };
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var progress = new Progress(Console.Out);
                var options = new ReleaseOptions(
                    parsed.GetRequiredValue(revision),
                    parsed.GetValue(repository),
                    [.. parsed.GetRequiredValue(architectures).Distinct(StringComparer.Ordinal).Select(MachineArchitecture.Of)],
                    parsed.GetValue(key),
                    parsed.GetValue(output)
                );
                var folder = await new Release(options, progress, cancellationToken).MakeAsync();
                progress.Say($"the release is in {folder}");
                return 0;
            }
        );
        return command;
    }
}

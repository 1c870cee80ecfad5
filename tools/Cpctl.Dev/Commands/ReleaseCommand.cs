using System.CommandLine;
using Cpctl.Dev.Releasing;
using Cpctl.DevCluster;
using Cpctl.NodeLocal.Images;

namespace Cpctl.Dev.Commands;

internal static class ReleaseCommand
{
    public static Command Create()
    {
        var command = new Command(
            "release",
            "Make tarballs, packages and the image of one commit, with checksums, a signature and what they are made of."
        );
        var repository = command.AddOption<string?>(
            "--image-repository",
            "Where the image will be pushed to and pulled from, without a tag: built into the program. [default: none]",
            "REGISTRY/NAME"
        );
        var revision = command.AddOption<string>("--revision", "The commit to release.", "COMMIT").WithDefault("HEAD");
        var architectures = command.AddChoices(
            "--architecture",
            "One or several of amd64 and arm64.",
            [.. MachineArchitecture.All.Select(architecture => architecture.Name)]
        );
        var key = command.AddOption<string?>("--sign", "Sign the checksums with this secret key of minisign.", "FILE");
        var output = command.AddOption<string?>(
            "--output",
            "An empty folder for the files. [default: artifacts/release/VERSION]",
            "FOLDER"
        );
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

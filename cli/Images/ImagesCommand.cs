using System.CommandLine;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Images;

internal static class ImagesCommand
{
    public static Command Create(CliServices services) =>
        new("images", "List, pull, save, load and make the images that a node needs.")
        {
            CreateList(services),
            CreatePull(services),
            CreateSave(services),
            CreateLoad(services),
            CreateBuildKubelet(services),
        };

    private static CommandWithLongHelp CreateList(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "list",
            "Show every image that a configuration needs, and whether this machine has it.",
            """
            The images of etcd, the Kubernetes components, and cpctl's agent and operator; and the one that containerd makes every pod's
            sandbox of (pause). containerd 2 does not name the last one: set spec.images.pause, or add it with --also, like those of your
            network plugin.
            A digest is known when the configuration names it, or when this machine pulled the image.
            Exit codes: 0 shown, 2 bad configuration or usage, 4 the cluster does not answer.

            Examples:
              cpctl images list -f cluster.yaml
              cpctl images list -f cluster.yaml -o json | jq -r '.items[].image'
            """
        );
        var selection = new ImageSelectionOptions(command);
        var output = command.AddOption(CommonOptions.Output());
        var socket = command.AddOption(CommonOptions.CriSocket());
        command.SetAction(
            (parsed, cancellationToken) =>
                new ImagesHandler(services.WithRuntime(parsed.GetValue(socket))).ListAsync(
                    selection.Of(parsed),
                    output.Of(parsed),
                    cancellationToken
                )
        );
        return command;
    }

    private static CommandWithLongHelp CreatePull(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "pull",
            "Have this machine's container runtime pull the images that it lacks.",
            """
            The kubelet takes credentials for static pods from /var/lib/kubelet/config.json: a file there serves both. On a machine that
            is not a node yet, --filename also writes the mirrors and CAs of spec.registries to /etc/containerd/certs.d, as bootstrap does.
            Exit codes: 0 all are there, 1 one can't be pulled, 2 bad configuration or usage, 4 the runtime or the cluster does not answer.

            Examples:
              cpctl images pull -f cluster.yaml
              cpctl images pull -f cluster.yaml --registry-credentials ~/.docker/config.json
            """
        );
        var selection = new ImageSelectionOptions(command);
        var credentials = command.AddText(
            "--registry-credentials",
            "FILE",
            "Credentials for registries, in the format of Docker's config.json. "
                + "[default: /var/lib/kubelet/config.json, when it is there]"
        );
        var socket = command.AddOption(CommonOptions.CriSocket());
        var dryRun = command.AddOption(CommonOptions.DryRun("Show which images would be pulled. Changes nothing."));
        command.SetAction(
            (parsed, cancellationToken) =>
                new ImagesHandler(services.WithRuntime(parsed.GetValue(socket)), parsed.GetValue(dryRun)).PullAsync(
                    selection.Of(parsed),
                    parsed.GetValue(credentials),
                    cancellationToken
                )
        );
        return command;
    }

    private static CommandWithLongHelp CreateSave(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "save",
            "Write the images into one archive, for machines without a registry.",
            """
            An OCI layout in a tar, with the images for this machine's architecture. All of them must be here: run `cpctl images pull`
            first.
            Exit codes: 0 written, 1 an image is missing or it can't be written, 2 bad configuration or usage, 4 the runtime or the cluster
            does not answer.

            Example:
              cpctl images save -f cluster.yaml images.tar
            """
        );
        var file = command.AddArgument<string>("file", "The archive to write.");
        var with = command.AddOption(
            new Option<string[]>("--with")
            {
                Description = "A .deb, an .rpm or a kubelet for `cpctl apply` to install on hosts. Repeatable.",
                HelpName = "FILE",
            }
        );
        var selection = new ImageSelectionOptions(command);
        var socket = command.AddOption(CommonOptions.CriSocket());
        var dryRun = command.AddOption(CommonOptions.DryRun("Check that the archive would be complete. Writes nothing."));
        command.SetAction(
            (parsed, cancellationToken) =>
                new ImagesHandler(services.WithRuntime(parsed.GetValue(socket)), parsed.GetValue(dryRun)).SaveAsync(
                    selection.Of(parsed),
                    parsed.GetRequiredValue(file),
                    parsed.GetValue(with) ?? [],
                    cancellationToken
                )
        );
        return command;
    }

    private static CommandWithLongHelp CreateLoad(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "load",
            "Bring the images of an archive into this machine's container runtime.",
            """
            Afterwards `cpctl bootstrap`, `cpctl join` and rollouts need no registry for them.
            Exit codes: 0 loaded, 1 it can't be loaded, 2 it is no archive of images, 4 the runtime does not answer.

            Examples:
              cpctl images load images.tar
              cpctl images load cpctl-0.3.0-image.tar
            """
        );
        var file = command.AddArgument<string>("file", "An archive that `cpctl images save` wrote, or the image of a release.");
        var socket = command.AddOption(CommonOptions.CriSocket());
        var dryRun = command.AddOption(CommonOptions.DryRun("Check the archive and the runtime, and list the images. Changes nothing."));
        command.SetAction(
            (parsed, cancellationToken) =>
                new ImagesHandler(services.WithRuntime(parsed.GetValue(socket)), parsed.GetValue(dryRun)).LoadAsync(
                    parsed.GetRequiredValue(file),
                    cancellationToken
                )
        );
        return command;
    }

    private static CommandWithLongHelp CreateBuildKubelet(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "build-kubelet",
            "Make an image of a kubelet, from which nodes take it.",
            """
            For `spec.kubelet.source` of the ControlPlane with type Image: Kubernetes publishes no image of the kubelet. The archive is an
            OCI layout in a tar. Bring it to your registry, or to every node with `cpctl images load`.
            Exit codes: 0 written, 1 it can't be written, 2 the program is no kubelet, or bad usage.

            Examples:
              cpctl images build-kubelet ./kubelet kubelet.tar
              cpctl images build-kubelet --image registry.example.org/kubelet:v1.36.2 ./kubelet kubelet.tar
            """
        );
        var program = command.AddArgument<string>("program", "The kubelet, as Kubernetes publishes it.");
        var file = command.AddArgument<string>("file", "The archive to write.");
        var image = command.AddText(
            "--image",
            "NAME",
            "Name of the image; its tag is the kubelet's version. [default: registry.k8s.io/kubelet:VERSION]"
        );
        var dryRun = command.AddOption(CommonOptions.DryRun("Check the program and show the image's name. Writes nothing."));
        command.SetAction(
            (parsed, cancellationToken) =>
                new ImagesHandler(services, parsed.GetValue(dryRun)).BuildKubeletAsync(
                    parsed.GetRequiredValue(program),
                    parsed.GetValue(image),
                    parsed.GetRequiredValue(file),
                    cancellationToken
                )
        );
        return command;
    }
}

using System.CommandLine;
using Cpctl.Cli.Options;

namespace Cpctl.Cli.Images;

/// <summary>The options that select images, shared by the <c>cpctl images</c> subcommands.</summary>
internal sealed class ImageSelectionOptions(Command command)
{
    private readonly Option<string?> _config = command.AddText(
        "--filename",
        "FILE",
        "A file with a ControlPlane object. [default: the running cluster's]",
        "-f"
    );
    private readonly KubeconfigOption _kubeconfig = command.AddOption(CommonOptions.Kubeconfig());
    private readonly Option<string[]> _also = command.AddOption(
        new Option<string[]>("--also")
        {
            Description = "One more image, such as a network plugin's; may be given several times.",
            HelpName = "IMAGE",
        }
    );

    public ImageSelection Of(ParseResult parsed) => new(parsed.GetValue(_config), _kubeconfig.Of(parsed), parsed.GetValue(_also) ?? []);
}

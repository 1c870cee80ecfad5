using System.CommandLine;
using System.CommandLine.Completions;
using System.Globalization;
using Cpctl.Bootstrap.Preflight;

namespace Cpctl.Cli.Options;

/// <summary>Options that several commands share, so that their help text is the same.</summary>
internal static class CommonOptions
{
    public static OutputOption Output() => new();

    public static KubeconfigOption Kubeconfig() => new();

    public static Option<string?> NodeName() =>
        new("--node-name") { Description = "Name of the node in the cluster. [default: the host name]", HelpName = "NAME" };

    public static Option<string?> NodeIp() =>
        new("--node-ip")
        {
            Description =
                "Address at which other nodes reach this one. "
                + "With dual stack, one of each family: A,B. [default: the address of the default route]",
            HelpName = "IP",
        };

    public static Option<string?> Image() =>
        new("--image")
        {
            Description =
                "Image of the agent and the operator; sets spec.images.cpctl. "
                + "[default: the image of this version, from the node or its registry]",
            HelpName = "IMAGE",
        };

    public static Option<string?> CriSocket() =>
        new("--cri-socket")
        {
            Description = "Socket of the container runtime. [default: the node's own, else the one that is there]",
            HelpName = "SOCKET",
        };

    /// <summary>The --ignore option. Rejects unknown check names and checks that can't be ignored.</summary>
    public static Option<string[]> Ignore()
    {
        var option = new Option<string[]>("--ignore")
        {
            Description = "Treat the errors of this preflight check as warnings. Repeatable.",
            HelpName = "CHECK",
            DefaultValueFactory = _ => [],
        };
        option.CompletionSources.Add(_ =>
            PreflightCatalog.All.Where(check => check.CanBeIgnored).Select(check => new CompletionItem(check.Name))
        );
        option.Validators.Add(result =>
        {
            foreach (var objection in result.Tokens.Select(token => PreflightCatalog.ValidateIgnoredName(token.Value)).OfType<string>())
                result.AddError(objection);
        });
        return option;
    }

    public static Option<string?> RegistryCredentials(string otherwise) =>
        new("--registry-credentials")
        {
            Description =
                $"Credentials for registries, in the format of Docker's config.json; added to /var/lib/kubelet/config.json. {otherwise}",
            HelpName = "FILE",
        };

    public static Option<bool> Yes() => new("--yes", "-y") { Description = "Do not ask for confirmation." };

    public static Option<bool> NoWait() => new("--no-wait") { Description = "Return at once instead of waiting for completion." };

    public static Option<int?> WorkerCount(string description) =>
        new("--count")
        {
            Description = description,
            HelpName = "N",
            CustomParser = result =>
            {
                if (int.TryParse(result.Tokens[0].Value, NumberStyles.None, CultureInfo.InvariantCulture, out var count) && count > 0)
                    return count;
                result.AddError($"'{result.Tokens[0].Value}' is not a number of workers for --count: write 1 or more");
                return null;
            },
        };

    public static Option<bool> DryRun(string what) => new("--dry-run") { Description = what };
}

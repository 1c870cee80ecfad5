using System.CommandLine;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Options;

/// <summary>The option --kubeconfig. The command tree adds <see cref="Context"/> to every command that has it.</summary>
internal sealed class KubeconfigOption : Option<string?>
{
    public KubeconfigOption()
        : base("--kubeconfig")
    {
        Description = "Kubeconfig file for the cluster. [default: $KUBECONFIG, then /etc/kubernetes/admin.conf, then ~/.kube/config]";
        HelpName = "FILE";
    }

    public Option<string?> Context { get; } =
        new("--context") { Description = "Context of the kubeconfig. [default: its current context]", HelpName = "NAME" };

    /// <summary>The kubeconfig that <c>cpctl apply</c> wrote beside the cluster file; used when --kubeconfig is not given.</summary>
    public string? OfClusterFile { get; set; }

    public static void AddContexts(Command command)
    {
        if (command.Options.OfType<KubeconfigOption>().FirstOrDefault() is { } kubeconfig)
            command.Options.Add(kubeconfig.Context);
        foreach (var subcommand in command.Subcommands)
            AddContexts(subcommand);
    }

    /// <summary>Reads --kubeconfig and --context. As in kubectl, an empty --context means the current context.</summary>
    public ClusterTarget Of(ParseResult parsed) =>
        new(parsed.GetValue(this) ?? OfClusterFile, parsed.GetValue(Context) is { Length: > 0 } context ? context : null);
}

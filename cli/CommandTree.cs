using System.CommandLine;
using System.CommandLine.Help;
using Cpctl.Cli.Adopt;
using Cpctl.Cli.Agent;
using Cpctl.Cli.Apply;
using Cpctl.Cli.Archive;
using Cpctl.Cli.Backup;
using Cpctl.Cli.Bootstrap;
using Cpctl.Cli.Certs;
using Cpctl.Cli.Completion;
using Cpctl.Cli.Config;
using Cpctl.Cli.Diff;
using Cpctl.Cli.Doctor;
using Cpctl.Cli.Eject;
using Cpctl.Cli.Endpoint;
using Cpctl.Cli.Etcd;
using Cpctl.Cli.Help;
using Cpctl.Cli.Images;
using Cpctl.Cli.Join;
using Cpctl.Cli.Kubeconfig;
using Cpctl.Cli.Node;
using Cpctl.Cli.Operator;
using Cpctl.Cli.Options;
using Cpctl.Cli.Overview;
using Cpctl.Cli.Preflight;
using Cpctl.Cli.Recover;
using Cpctl.Cli.Release;
using Cpctl.Cli.Remote;
using Cpctl.Cli.Render;
using Cpctl.Cli.Reset;
using Cpctl.Cli.Restore;
using Cpctl.Cli.Rollout;
using Cpctl.Cli.Services;
using Cpctl.Cli.Status;
using Cpctl.Cli.Support;
using Cpctl.Cli.Token;
using Cpctl.Cli.Undelete;
using Cpctl.Cli.Upgrade;
using Cpctl.Cli.Verify;

namespace Cpctl.Cli;

internal static class CommandTree
{
    public const string ProgramName = "cpctl";

    public static RootCommand Build(CliServices services)
    {
        var root = new RootCommand(
            "A self-hosted Kubernetes control plane: "
                + "bootstrap the first node, join others, then change the ControlPlane object with kubectl."
        )
        {
            ApplyCommand.Create(services),
            PreflightCommand.Create(services),
            BootstrapCommand.Create(services),
            JoinCommand.Create(services),
            TokenCommand.Create(services),
            StatusCommand.Create(services),
            UiCommand.Create(services),
            DoctorCommand.Create(services),
            AdoptCommand.Create(services),
            EjectCommand.Create(services),
            VerifyCommand.Create(services),
            ConfigCommand.Create(services),
            DiffCommand.Create(services),
            RolloutCommand.Create(services),
            UpgradeCommand.Create(services),
            ReleaseCommand.Create(services),
            NodeCommand.Create(services),
            EndpointCommand.Create(services),
            ImagesCommand.Create(services),
            EtcdCommand.Create(services),
            BackupCommand.Create(services),
            UndeleteCommand.Create(services),
            RestoreCommand.Create(services),
            RecoverCommand.Create(services),
            ArchiveCommand.Create(services),
            CertsCommand.Create(services),
            KubeconfigCommand.Create(services),
            SupportCommand.Create(services),
            RenderCommand.Create(services),
            ResetCommand.Create(services),
            VersionCommand.Create(services),
            CompletionCommand.Create(services),
            PodCommand("agent", "Manages this node.", token => AgentProcess.RunAsync(services, token)),
            RemoteJobCommands.AddTo(MachineCommand.Create(services), services, CommandLineRunner.RunAsync),
            PodCommand("operator", "Manages the cluster.", token => OperatorProcess.RunAsync(services, token)),
            WorkstationHelperCommand.Create(services),
            // etcd-launch and verify-pod are listed only to reserve their names: the Program class runs them without this parser.
            new Command("etcd-launch", "Checks identity and lock, then executes etcd. Runs in the etcd pod; not for interactive use.")
            {
                Hidden = true,
            },
            new Command("verify-pod", "Runs in the pods of cpctl verify; not for interactive use.") { Hidden = true },
        };

        // Remove the built-in --version: `cpctl version` reports more and supports the usual output formats.
        if (root.Options.FirstOrDefault(option => option.Name == "--version") is { } builtIn)
            root.Options.Remove(builtIn);
        NodeTargetOptions.AddTo(root, services);
        KubeconfigOption.AddContexts(root);
        RefuseUnknownOptions(root);
        if (root.Options.OfType<HelpOption>().FirstOrDefault() is { Action: HelpAction standard } help)
            help.Action = new DetailedHelpAction(standard);
        return root;
    }

    private static Command PodCommand(string name, string description, Func<CancellationToken, Task> run)
    {
        var command = new Command(name, $"{description} Runs as a static pod; not for interactive use.") { Hidden = true };
        command.SetAction((_, cancellationToken) => run(cancellationToken));
        return command;
    }

    /// <summary>
    /// Rejects arguments that start with a dash. The parser treats an unknown option as an argument, so `etcd repair --yes` would otherwise
    /// search for a member named "--yes".
    /// </summary>
    private static void RefuseUnknownOptions(Command command)
    {
        foreach (var argument in command.Arguments)
        {
            argument.Validators.Add(result =>
            {
                foreach (var token in result.Tokens.Where(token => token.Value.Length > 1 && token.Value[0] == '-'))
                    result.AddError($"{token.Value} is not an option of this command.");
            });
        }

        foreach (var subcommand in command.Subcommands)
            RefuseUnknownOptions(subcommand);
    }
}

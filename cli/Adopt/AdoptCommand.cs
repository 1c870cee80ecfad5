using System.CommandLine;
using Cpctl.Adoption.Adopt;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Progress;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;

namespace Cpctl.Cli.Adopt;

internal static class AdoptCommand
{
    public static Command Create(CliServices services) =>
        new("adopt", "Take a running cluster of kubeadm over in place, or go back.") { Plan(services), Start(services), Abort(services) };

    private static CommandWithLongHelp Plan(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "plan",
            "Show what an adoption would change, what it would lose, and why it would be refused. Changes nothing.",
            """
            It runs on a control-plane node of kubeadm. The ControlPlane is derived from this node's live manifests and
            kubelet. Only `cpctl adopt start` reads the files of the other nodes, before it changes any.
            Exit codes: 0 the cluster can be adopted, 2 bad input, 3 it would be refused.

            Examples:
              cpctl adopt plan
              cpctl adopt plan --patch changes.yaml -o json | jq .controlPlane
            """
        );
        var output = command.AddOption(CommonOptions.Output());
        var options = AddOptions(command);
        command.SetAction(
            async (parsed, cancellationToken) =>
                await ShowAsync(services, await options(parsed, cancellationToken), output.Of(parsed), cancellationToken)
        );
        return command;
    }

    private static CommandWithLongHelp Start(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "start",
            "Take the cluster over without downtime: control-plane nodes one at a time, then workers in batches.",
            """
            It runs on one control-plane node, and reaches the others through their kubelets, and they need cpctl's image.
            It checks every node, makes a backup and restores it on trial, then replaces kubeadm's pods. A node that does not become
            healthy returns to kubeadm's files. If the command is interrupted, run it again. Run it again later to give agents to
            further workers.
            Exit codes: 0 adopted, 1 a node failed, 2 bad input, 3 refused.

            Examples:
              cpctl adopt start
              cpctl adopt start --skip-workers --yes
            """
        );
        var yes = command.AddOption(CommonOptions.Yes());
        var accept = command.AddFlag(
            "--accept-losses",
            "Go on although nodes have settings that the ControlPlane lacks. Without it, the command lists them and stops."
        );
        var dryRun = command.AddOption(CommonOptions.DryRun("Do what `cpctl adopt plan` does."));
        var options = AddOptions(command);
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var given = await options(parsed, cancellationToken) with
                {
                    AcceptsLosses = parsed.GetValue(accept),
                    IsConfirmed = parsed.GetValue(yes),
                };
                if (parsed.GetValue(dryRun))
                    return await ShowAsync(services, given, OutputFormat.Table, cancellationToken);

                var adoption = new ClusterAdoption(services.Backups, given, new ConsoleDialog(services, "adopt start"), AdoptionText.Of);
                await services.Console.Out.WriteAsync(await adoption.RunAsync(cancellationToken));
                return (int)ExitCode.Done;
            }
        );
        return command;
    }

    private static CommandWithLongHelp Abort(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "abort",
            "Give every node the files back that it had before the adoption.",
            """
            Works at any step of an adoption, and after it until keys are rotated, versions change, or nodes join.
            From then on it is refused (exit code 3), and `cpctl eject` is the way back. If it is interrupted, run it again.

            Example:
              cpctl adopt abort --yes
            """
        );
        var yes = command.AddOption(CommonOptions.Yes());
        var dryRun = command.AddOption(CommonOptions.DryRun("Show what would be done and whether it would be refused. Changes nothing."));
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var abort = new AdoptionAborter(services, new ConsoleDialog(services, "adopt abort"));
                await services.Console.Out.WriteAsync(
                    await abort.RunAsync(parsed.GetValue(yes), parsed.GetValue(dryRun), cancellationToken)
                );
            }
        );
        return command;
    }

    /// <returns>A function that reads the added options' values from the parsed command line.</returns>
    private static Func<ParseResult, CancellationToken, Task<AdoptionOptions>> AddOptions(Command command)
    {
        var patch = command.AddText(
            "--patch",
            "FILE",
            "Change the derived spec: a merge patch of the ControlPlane in YAML or JSON, in which null removes a field."
        );
        var image = command.AddOption(CommonOptions.Image());
        var skip = command.AddFlag("--skip-workers", "Leave the workers without agents for now.");
        return async (parsed, cancellationToken) =>
            new(
                parsed.GetValue(patch) is { } file ? await ConfigFile.ReadPatchAsync(file, cancellationToken) : null,
                parsed.GetValue(image),
                parsed.GetValue(skip)
            );
    }

    private static async Task<int> ShowAsync(
        CliServices services,
        AdoptionOptions options,
        OutputFormat format,
        CancellationToken cancellationToken
    )
    {
        var plan = await new AdoptionPlanner(services, options).RunAsync(cancellationToken);
        if (format == OutputFormat.Table)
            await services.Console.Out.WriteAsync(AdoptionText.Of(plan));
        else
            ResultWriter.Write(services.Console.Out, format, plan, AdoptJson.Default.AdoptionPlan);
        return (int)(plan.Refusals.Count == 0 ? ExitCode.Done : ExitCode.Refused);
    }
}

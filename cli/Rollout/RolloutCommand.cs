using System.CommandLine;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;
using Cpctl.KubeClient;

namespace Cpctl.Cli.Rollout;

internal static class RolloutCommand
{
    public static Command Create(CliServices services) =>
        new("rollout", "Follow, pause, compare, retry and undo changes of the control plane.")
        {
            CreateStatus(services),
            CreateHistory(services),
            CreateDiff(services),
            CreatePausing(services, "pause", "Pause the rollout. A node that has started finishes.", paused: true),
            CreatePausing(services, "resume", "Resume a paused rollout.", paused: false),
            CreateRetry(services),
            CreateUndo(services),
        };

    private static CommandWithLongHelp CreateStatus(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "status",
            "Show how far a change is on the control plane, workers, pools, kube-proxy and DNS, and what it waits for.",
            """
            Exit codes: 0 nothing failed, 1 the latest revision or another change failed. With --watch: 0 every change is complete,
            1 a change failed, the rollout is paused or the timeout expired.

            Examples:
              cpctl rollout status
              kubectl apply -f cluster.yaml && cpctl rollout status --watch --timeout 10m
            """
        );
        var watch = command.AddFlag("--watch", "Follow the rollout until it ends.", "-w");
        var limit = command.AddOption(DurationOption.Create("--timeout", "With --watch: stop after this time. [default: no limit]"));
        var output = command.AddOption(CommonOptions.Output());
        command.SetApiAction(services, (parsed, api, cancellationToken) =>
        {
            var handler = new RolloutStatusHandler(api, services.Console, services.Time);
            return parsed.GetValue(watch)
                ? handler.WatchAsync(output.Of(parsed), parsed.GetValue(limit), cancellationToken)
                : handler.ShowAsync(output.Of(parsed), cancellationToken);
        });
        return command;
    }

    private static Command CreateHistory(CliServices services)
    {
        var command = new Command("history", "List the stored revisions with their changes and the nodes on which they run or failed.");
        var output = command.AddOption(CommonOptions.Output());
        command.SetApiAction(services, (parsed, api, cancellationToken) =>
            new RolloutHistoryHandler(api, services.Console).ShowAsync(output.Of(parsed), cancellationToken)
        );
        return command;
    }

    private static CommandWithLongHelp CreateDiff(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "diff",
            "Show the differences between the files of two revisions as a unified diff.",
            """
            The files are templates: {{…}} stands for values that each node fills in, such as its name and addresses. Values of
            arguments that may be confidential are hidden.

            Examples:
              cpctl rollout diff 4 5
              cpctl rollout diff 4    # against the latest
            """
        );
        var from = command.AddArgument<long>("from", "Number of a revision.");
        var to = command.AddOptionalArgument<long?>("to", "Number of the revision to compare with. [default: the latest]");
        var output = command.AddOption(CommonOptions.Output());
        command.SetApiAction(services, (parsed, api, cancellationToken) =>
            new RolloutHistoryHandler(api, services.Console).DiffAsync(
                parsed.GetRequiredValue(from),
                parsed.GetValue(to),
                output.Of(parsed),
                cancellationToken
            )
        );
        return command;
    }

    private static Command CreatePausing(CliServices services, string name, string description, bool paused)
    {
        var command = new Command(name, description);
        var dryRun = command.AddOption(CommonOptions.DryRun("Show what would change. Changes nothing."));
        command.SetApiAction(services, (parsed, api, cancellationToken) =>
            Change(services, api).PauseAsync(paused, parsed.GetValue(dryRun), cancellationToken)
        );
        return command;
    }

    private static CommandWithLongHelp CreateRetry(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "retry",
            "Retry the revision or the change of workers, kube-proxy or DNS that failed.",
            """
            Use this when a revision failed for a reason outside of it, for example because an image could not be pulled at that
            time. If the spec is wrong, correct it instead: the new revision supersedes the failed one.
            """
        );
        var dryRun = command.AddOption(CommonOptions.DryRun("Show which nodes would retry which revision. Changes nothing."));
        command.SetApiAction(services, (parsed, api, cancellationToken) =>
            Change(services, api).RetryAsync(parsed.GetValue(dryRun), cancellationToken)
        );
        return command;
    }

    private static CommandWithLongHelp CreateUndo(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "undo",
            "Return this node to its previous revision, without the API server and the operator.",
            """
            Use this when the API server answers but no operator can lead with the current revision, so that no operator applies a
            correction of the spec. Name one control-plane node with --node. With the previous revision, the operator of
            that node can lead, and it applies the correction to all nodes. You can correct the spec before or afterwards. The
            current revision counts as failed on this node.

            The command refuses if the previous revision has another etcd version, other keys or another minor version of
            Kubernetes, because these cannot be rolled back. When no operator has led for five minutes after a revision was
            committed, the nodes return to the previous revision by themselves, one by one.
            """
        );
        var dryRun = command.AddOption(CommonOptions.DryRun("Ask the agent whether the node could return. Changes nothing."));
        command.SetAction(
            (parsed, cancellationToken) =>
                new RolloutUndoHandler(services.Paths, services.Console).UndoAsync(parsed.GetValue(dryRun), cancellationToken)
        );
        return command;
    }

    private static RolloutPauseResumeHandler Change(CliServices services, IKubernetesClient api) =>
        new(api, services.Console, services.Time);
}

using System.CommandLine;
using Cpctl.Dev.Testing;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Clusters;

namespace Cpctl.Dev.Commands;

internal static class TestCommand
{
    public static Command Create()
    {
        var command = new Command("test", "Run the tests. The last line is `N passed, N failed`.");
        var quick = command.AddOption<bool>("--quick", "Leave out long simulations, and what needs nodes or a published program.");
        var full = command.AddOption<bool>("--full", "Also run the tests of the category Full, which do not fit into 45 minutes.");
        var soak = command.AddOption<bool>("--soak", "Also run those, and the tests of the category Soak, which take hours.");
        var parts = command.AddOption<bool>(
            "--parts",
            "Run the tests of Full and Soak, and no others, class by class. "
                + "The same command continues with those that have not passed on this commit."
        );
        var minutes = command.AddOption<int?>("--minutes", "With --parts: begin no further class after this many minutes.");
        var only = command.AddOption<string[]>(
            "--only",
            "With --parts: run only the classes whose names contain one of these, in this order.",
            "TEXT"
        );
        var lanes = command.AddOption<int?>(
            "--lanes",
            "With --parts: run up to this many classes at once, while the processors have time to spare."
        );
        lanes.AcceptOnlyFromAmong([.. Enumerable.Range(1, TestClusters.MostLanes).Select(count => $"{count}")]);
        var matrix = command.AddOption<string>(
            "--matrix",
            "Run the tests that depend on the release, and no others, "
                + $"with each pair of Kubernetes and etcd below this folder: {ReleasePair.Layout}.",
            "DIR"
        );
        command.Validators.Add(result =>
        {
            if ((result.GetResult(minutes) ?? result.GetResult(only) ?? result.GetResult(lanes)) is not null && !result.GetValue(parts))
                result.AddError("--minutes, --only and --lanes need --parts.");
        });
        command.SetAction(
            (parsed, cancellationToken) =>
            {
                var progress = new Progress(Console.Out);
                if (parsed.GetValue(matrix) is { } folder)
                    return new ReleaseMatrix(folder, progress).RunAsync(cancellationToken);
                return parsed.GetValue(parts)
                    ? new PartsRun(parsed.GetValue(minutes), parsed.GetValue(only) ?? [], parsed.GetValue(lanes) ?? 1, progress).RunAsync(
                        cancellationToken
                    )
                    : new TestRun(parsed.GetValue(quick), parsed.GetValue(full), parsed.GetValue(soak), progress).RunAsync(
                        cancellationToken
                    );
            }
        );
        return command;
    }
}

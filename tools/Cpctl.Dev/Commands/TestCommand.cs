using System.CommandLine;
using Cpctl.Dev.Testing;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Clusters;

namespace Cpctl.Dev.Commands;

internal static class TestCommand
{
    public static Command Create()
    {
        var quick = new Option<bool>("--quick")
        {
            Description = "Leave out long simulations, and what needs nodes or a published program.",
        };
        var full = new Option<bool>("--full")
        {
            Description = "Also run the tests of the category Full, which do not fit into 45 minutes.",
        };
        var soak = new Option<bool>("--soak") { Description = "Also run those, and the tests of the category Soak, which take hours." };
        var matrix = new Option<string>("--matrix")
        {
            Description =
                $"Run the tests that depend on the release, and no others, with each pair of Kubernetes and etcd below this folder: {ReleasePair.Layout}.",
            HelpName = "DIR",
        };
        var parts = new Option<bool>("--parts")
        {
            Description =
                "Run the tests of Full and Soak, and no others, class by class. The same command continues with those that have not passed on this commit.",
        };
        var minutes = new Option<int?>("--minutes") { Description = "With --parts: begin no further class after this many minutes." };
        var only = new Option<string[]>("--only")
        {
            Description = "With --parts: run only the classes whose names contain one of these, in this order.",
            HelpName = "TEXT",
            AllowMultipleArgumentsPerToken = true,
        };
        var lanes = new Option<int?>("--lanes")
        {
            Description = "With --parts: run up to this many classes at once, while the processors have time to spare.",
        };
        lanes.AcceptOnlyFromAmong([.. Enumerable.Range(1, TestClusters.MostLanes).Select(count => $"{count}")]);
        var command = new Command("test", "Run the tests. The last line is `N passed, N failed`.")
        {
            quick,
            full,
            soak,
            parts,
            minutes,
            only,
            lanes,
            matrix,
        };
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

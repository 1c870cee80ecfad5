using System.CommandLine;
using Cpctl.Dev.Testing;
using Cpctl.DevCluster;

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
            Description = "Also run the tests of the category Full, which do not fit into 40 minutes.",
        };
        var soak = new Option<bool>("--soak") { Description = "Also run those, and the tests of the category Soak, which take hours." };
        var matrix = new Option<string>("--matrix")
        {
            Description =
                $"Run the tests that depend on the release, and no others, with each pair of Kubernetes and etcd below this folder: {ReleasePair.Layout}.",
            HelpName = "DIR",
        };
        var command = new Command("test", "Run the tests. The last line is `N passed, N failed`.") { quick, full, soak, matrix };
        command.SetAction(
            (parsed, cancellationToken) =>
                parsed.GetValue(matrix) is { } folder
                    ? new ReleaseMatrix(folder, new Progress(Console.Out)).RunAsync(cancellationToken)
                    : new TestRun(parsed.GetValue(quick), parsed.GetValue(full), parsed.GetValue(soak), new Progress(Console.Out)).RunAsync(
                        cancellationToken
                    )
        );
        return command;
    }
}

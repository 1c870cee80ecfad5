using Cpctl.Cli.Services;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;

namespace Cpctl.Cli.Tests;

/// <summary>A command line run in this process on a temporary node, with what it printed.</summary>
internal sealed record CommandRun(int ExitCode, string Output, string Error)
{
    public static Task<CommandRun> OfAsync(TemporaryNode node, params string[] arguments) => OfAsync(node, new FakeHost(), arguments);

    public static Task<CommandRun> OfAsync(TemporaryNode node, FakeHost host, params string[] arguments) =>
        CaptureAsync(
            (output, error) =>
            {
                var services = new CliServices(TestConsole.Of(output, error), TimeProvider.System, host, node.Paths);
                return CommandLineRunner.RunAsync(arguments, services, TestContext.Current.CancellationToken);
            }
        );

    /// <param name="run">Gets standard output and standard error, and returns the exit code.</param>
    public static async Task<CommandRun> CaptureAsync(Func<TextWriter, TextWriter, Task<int>> run)
    {
        await using var output = new StringWriter();
        await using var error = new StringWriter();
        var code = await run(output, error);
        return new CommandRun(code, output.ToString(), error.ToString());
    }

    /// <summary>Checks the exit code, and that standard output contains each part.</summary>
    public void AssertOutput(int exitCode, params string[] parts) => AssertPrinted(exitCode, Output, parts);

    /// <summary>Checks the exit code, and that standard error contains each part.</summary>
    public void AssertError(int exitCode, params string[] parts) => AssertPrinted(exitCode, Error, parts);

    private void AssertPrinted(int exitCode, string printed, string[] parts)
    {
        Assert.True(ExitCode == exitCode, $"exit code {ExitCode} instead of {exitCode}\n{Error}");
        Assert.All(parts, part => Assert.Contains(part, printed, StringComparison.Ordinal));
    }
}

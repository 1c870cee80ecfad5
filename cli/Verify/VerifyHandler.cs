using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Text;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.Updates.Verification;

namespace Cpctl.Cli.Verify;

/// <summary><c>cpctl verify</c>: runs the checks and prints each as soon as it is done.</summary>
internal sealed class VerifyHandler(CliServices services)
{
    public Task<int> RunAsync(ClusterTarget kubeconfig, TimeSpan timeout, OutputFormat format, CancellationToken cancellationToken) =>
        ClusterConnection.UseAsync(services, kubeconfig, async api =>
        {
            var results = new List<CheckResult>();
            await foreach (var result in new ClusterVerification(api, api.ExecAsync, services.Time, timeout).RunAsync(cancellationToken))
            {
                results.Add(result);
                if (format == OutputFormat.Table)
                    Write(services.Console.Out, result);
            }

            var items = new JsonObject { ["items"] = new JsonArray([.. results.Select(ToJson)]) };
            if (format != OutputFormat.Table)
                ResultWriter.Write(services.Console.Out, format, items);
            return (int)(results.Exists(result => result.Outcome == CheckOutcome.Failed) ? ExitCode.Failed : ExitCode.Done);
        });

    public Task<int> ConformanceAsync(ClusterTarget kubeconfig, string? image, string? focus, CancellationToken cancellationToken) =>
        ClusterConnection.UseAsync(services, kubeconfig, async api =>
        {
            var (hasPassed, log) = await new ConformanceRun(api, services.Time, services.Console.Error).RunAsync(
                image,
                focus,
                cancellationToken
            );
            await services.Console.Out.WriteAsync(log);
            await services.Console.Error.WriteLineAsync($"the conformance suite {(hasPassed ? "passed" : "failed")}");
            return (int)(hasPassed ? ExitCode.Done : ExitCode.Failed);
        });

    public Task<int> DryRunAsync(ClusterTarget kubeconfig, bool isConformance, string? image, CancellationToken cancellationToken) =>
        ClusterConnection.UseAsync(services, kubeconfig with { IsDryRun = true }, async api =>
        {
            var limit = ClusterVerification.DefaultLimit;
            var used = isConformance
                ? await new ConformanceRun(api, services.Time, services.Console.Error).DryRunAsync(image, cancellationToken)
                : await new ClusterVerification(api, api.ExecAsync, services.Time, limit).DryRunAsync(cancellationToken);
            await services.Console.Error.WriteLineAsync($"The tests would run from {used} in a new namespace. Nothing was changed.");
            return (int)ExitCode.Done;
        });

    public int PrintRole(OutputFormat format)
    {
        ResultWriter.Write(services.Console.Out, format == OutputFormat.Json ? format : OutputFormat.Yaml, ClusterVerification.Role);
        return (int)ExitCode.Done;
    }

    internal static void Write(TerminalWriter output, CheckResult result)
    {
        output.WriteLine(
            TerminalLine
                .Of($"{Text(result.Outcome), -7}   {result.Name, -11}   {result.Time.TotalSeconds, 5:0.0} s   {result.Detail}")
                .TrimEnd()
        );
        foreach (var problem in result.Problems)
        {
            output.WriteLine($"  {(problem.About is null ? "" : $"{problem.About}: ")}{problem.What}");
            output.WriteLine($"    {problem.Remedy}");
        }
    }

    private static string Text(CheckOutcome outcome) =>
        outcome switch
        {
            CheckOutcome.Passed => "passed",
            CheckOutcome.Skipped => "skipped",
            _ => "failed",
        };

    private static JsonObject ToJson(CheckResult result) =>
        new()
        {
            ["name"] = result.Name,
            ["outcome"] = Text(result.Outcome),
            ["milliseconds"] = Math.Round(result.Time.TotalMilliseconds),
            ["detail"] = result.Detail,
            ["problems"] = new JsonArray([.. result.Problems.Select(ToJson)]),
        };

    private static JsonObject ToJson(Finding problem) =>
        new()
        {
            ["node"] = problem.About,
            ["what"] = problem.What,
            ["remedy"] = problem.Remedy,
        };
}

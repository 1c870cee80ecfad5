namespace Cpctl.Dev.Testing;

/// <summary>Prints the summary at the end of a test run.</summary>
internal static class RunReport
{
    /// <summary>Repeats the failures, so that they are not lost in the progress output, then prints flaky tests and the totals.</summary>
    /// <returns>The run's exit code.</returns>
    public static int Print(IReadOnlyList<EndedProgram> ended)
    {
        foreach (var failure in ended.SelectMany(one => one.Verdict.Failures))
            Console.WriteLine(failure);
        if (ended.Any(one => one.Verdict.Flaky.Count > 0))
            Console.WriteLine($"flaky: failed, and passed from a clean start; more than {FlakyRule.Survived} fail the run");
        foreach (var (program, verdict) in ended)
        {
            foreach (var flaky in verdict.Flaky)
            {
                Console.WriteLine(
                    $"  {flaky.Cause} ({flaky.Tests} test(s) of {program.Name}); logs: {string.Join(", ", program.Logs)}\n{flaky.Reason}"
                );
            }
        }
        var total = RunVerdict.Of([.. ended.Select(one => one.Verdict)]);
        Console.WriteLine($"{total.Passed} passed, {total.Failed} failed");
        return total.ExitCode;
    }
}

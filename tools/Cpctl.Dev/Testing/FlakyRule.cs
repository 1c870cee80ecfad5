namespace Cpctl.Dev.Testing;

/// <summary>
/// Tests with real processes can fail because of the host, so each failed one is rerun once on a clean cluster. If it passes then, it is
/// flaky. A run tolerates at most two causes of flakiness. Unit tests are never rerun.
/// </summary>
internal static class FlakyRule
{
    public const int Survived = 2;

    private const int LinesOfReason = 20;

    private static readonly string[] RunAgainCategories = ["Nodes", "Etcd", "S3"];

    /// <returns>The methods to rerun. Empty if more failed than a run tolerates, because a rerun could not change the verdict.</returns>
    public static IReadOnlyList<string> MethodsToRunAgain(TestReport first)
    {
        var failed = first.Failed.Where(MayBeFlaky).ToArray();
        return Causes(failed) > Survived ? [] : [.. failed.Select(test => test.Method).Distinct(StringComparer.Ordinal)];
    }

    /// <param name="again">The report of the rerun; null if there was none.</param>
    public static ProgramVerdict Judge(TestReport first, TestReport? again)
    {
        var second = (again?.Tests ?? []).ToLookup(test => test.Name, StringComparer.Ordinal);
        bool PassedAgain(ReportedTest test) => MayBeFlaky(test) && second[test.Name].Any() && second[test.Name].All(one => one.Passed);

        var failed = first.Failed.ToArray();
        // Rerunning a method runs all its cases, and one that passed the first time may fail now.
        var failedLater = (again?.Failed ?? []).Where(test => first.Tests.Any(one => one.Passed && one.Name == test.Name)).ToArray();
        FlakyTest[] flaky =
        [
            .. failed
                .Where(PassedAgain)
                .Concat(failedLater)
                .GroupBy(test => test.Cause, StringComparer.Ordinal)
                .Select(group => new FlakyTest(group.Key, group.Count(), Cut(group.First().Reason))),
        ];
        // Ignore the cleanup error of a flaky fixture: one that failed to start may also fail to stop.
        var errors = first
            .Errors.Where(error => flaky.All(one => one.Cause != TestReport.FailedFixture(error)))
            .Concat(again?.Errors ?? []);
        return new ProgramVerdict(
            first.Tests.Count(test => test.Passed) - failedLater.Length,
            [.. failed.Where(test => !PassedAgain(test)).Select(TextOf), .. errors.Select(Cut)],
            flaky
        );
    }

    private static bool MayBeFlaky(ReportedTest test) => test.Categories.Intersect(RunAgainCategories, StringComparer.Ordinal).Any();

    private static int Causes(IEnumerable<ReportedTest> failed) =>
        failed.Select(test => test.Cause).Distinct(StringComparer.Ordinal).Count();

    private static string TextOf(ReportedTest test) => $"failed {test.Name}\n{Cut(test.Reason)}";

    /// <summary>Shortens a test's failure message to its first lines, and indents them.</summary>
    private static string Cut(string reason) =>
        string.Join('\n', reason.Split('\n').Take(LinesOfReason).Select(line => "  " + line.TrimEnd('\r')));
}

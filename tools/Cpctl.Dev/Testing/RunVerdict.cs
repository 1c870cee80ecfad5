namespace Cpctl.Dev.Testing;

/// <summary>The combined result of all test programs of a run.</summary>
internal sealed record RunVerdict(int Passed, int Failed)
{
    /// <summary>0 when nothing failed and something passed, else 1.</summary>
    public int ExitCode => Failed == 0 && Passed > 0 ? 0 : 1;

    /// <summary>Sums the verdicts. Flaky tests count as passed, unless they have more causes than a run tolerates.</summary>
    public static RunVerdict Of(IReadOnlyList<ProgramVerdict> programs)
    {
        var flaky = programs.SelectMany(program => program.Flaky).ToArray();
        var (passed, failed) = (programs.Sum(program => program.Passed), programs.Sum(program => program.Failures.Count));
        var again = flaky.Sum(one => one.Tests);
        return flaky.Length > FlakyRule.Survived ? new RunVerdict(passed, failed + again) : new RunVerdict(passed + again, failed);
    }
}

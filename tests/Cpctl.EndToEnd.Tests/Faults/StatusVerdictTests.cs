namespace Cpctl.EndToEnd.Tests.Faults;

[Trait("Category", "Unit")]
public sealed class StatusVerdictTests
{
    /// <param name="observations">
    /// One for every ten seconds. W: healthy while the oracle fails; n: the failure is named; h: healthy and working; a: an alarm while
    /// all works; a space: no observation.
    /// </param>
    [Theory]
    [InlineData("hhhhhhhhhh", 0, 0)]
    [InlineData("nnnnnnnnnn", 0, 0)]
    [InlineData("aaaaaaaaaa", 0, 0)]
    [InlineData("hWWWWWWnnn", 50, 0)]
    [InlineData("hWWWWWWWnn", 60, 1)]
    [InlineData("WWWWWWWWWW", 90, 1)]
    [InlineData("WWWWhWWWWW", 40, 0)]
    [InlineData("WWWWnWWWWW", 40, 0)]
    [InlineData("W  W  W", 60, 1)]
    [InlineData("WW     WW", 10, 0)]
    [InlineData("WWWWWWWnWWWWWWW", 60, 2)]
    public void After_Observations_MeasuresTheLongestWrongTimeAndReportsEachIncidentOnce(string observations, int longest, int findings)
    {
        var verdicts = Verdicts(observations);

        Assert.Equal(TimeSpan.FromSeconds(longest), verdicts[^1].Longest);
        Assert.Equal(findings, verdicts.Count(verdict => verdict.ReachesLimit));
    }

    [Theory]
    [InlineData("h", false)]
    [InlineData("hW", true)]
    [InlineData("WWWWWW", true)]
    [InlineData("WWWWWWW", false)]
    [InlineData("WWn", false)]
    public void IsOpen_OnlyWhileTheStatusIsWrongWithinTheLimit(string observations, bool isOpen) =>
        Assert.Equal(isOpen, Verdicts(observations)[^1].IsOpen);

    [Fact]
    public void LongestProblem_ShorterIncidentFollows_StaysThatOfTheLongest() =>
        Assert.Equal("problem 2", Verdicts("WWWhWW")[^1].LongestProblem);

    private static List<StatusVerdict> Verdicts(string observations)
    {
        List<StatusVerdict> verdicts = [new(TimeSpan.FromSeconds(60))];
        foreach (var (index, seen) in observations.Index().Where(one => one.Item != ' '))
        {
            var problem = seen is 'W' or 'n' ? $"problem {index}" : null;
            verdicts.Add(verdicts[^1].After(TimeSpan.FromSeconds(10 * index), seen is 'W' or 'h', problem));
        }

        return verdicts;
    }
}

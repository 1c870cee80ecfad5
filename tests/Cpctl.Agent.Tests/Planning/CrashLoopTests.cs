using Cpctl.Agent.Planning;

namespace Cpctl.Agent.Tests.Planning;

[Trait("Category", "Unit")]
public sealed class CrashLoopTests
{
    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch;

    [Theory]
    [InlineData("", false)]
    [InlineData("1@0-1 1@11-12", false)] // two exits are not yet a loop
    [InlineData("1@0-1 1@11-12 1@32-33", true)]
    [InlineData("0@0-1 0@11-12 0@32-33", true)] // an immediate exit counts, even with code 0
    [InlineData("2@0-9 1@20-21 1@31-32 1@52-53", true)] // the last three count
    [InlineData("1@0-1 1@2-3 1@4-5", false)] // a dependency may still start within 30 s
    [InlineData("1@0-1 2@11-12 1@32-33", false)] // the exit codes differ
    [InlineData("1@0-1 1@11-12 1@32-95", false)] // it ran for a minute, so the start succeeded
    [InlineData("137@0-40 137@50-90 137@110-150", false)] // killed by a probe or the memory limit: a slow start
    [InlineData("143@0-1 143@11-12 143@32-33", false)] // stopped by SIGTERM
    [InlineData("1@0-25 1@35-60 1@80-105", true)] // times out after 25 s on every start
    public void Of_Ends_TellsALoopFromASlowStart(string ends, bool isLoop) =>
        Assert.Equal(isLoop, CrashLoopDetector.Of(Parse(ends)) is not null);

    [Fact]
    public void Of_ALoop_SaysHowOftenAndHow() =>
        Assert.Equal("it exited 3 times in 33 s, each time with code 1", CrashLoopDetector.Of(Parse("1@0-1 1@11-12 1@32-33")));

    [Fact]
    public void Next_TheTargetsNewEtcdEndsAgainAndAgain_FallsBackBeforeTheTimeout()
    {
        var node = Waiting(Observations.Settled with { LastGood = 1 });

        var step = Assert.IsType<ApplyStep.FallBack>(ApplyStepPlanner.Next(node));

        Assert.Equal("etcd", step.Component);
        Assert.Contains("3 times", step.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Next_ACommittedRevisionsEtcdEndsAgainAndAgain_HasNothingToFallBackTo() =>
        Assert.IsType<ApplyStep.Wait>(ApplyStepPlanner.Next(Waiting(Observations.Settled)));

    [Fact]
    public void Next_AnotherComponentEndsAgainAndAgain_IsJudgedWhenItIsWaitedFor()
    {
        var node = Observations.Settled with { LastGood = 1, Ends = Ends("kube-scheduler") };
        Assert.IsNotType<ApplyStep.FallBack>(ApplyStepPlanner.Next(node));
    }

    private static NodeObservation Waiting(NodeObservation node) =>
        node with
        {
            Pods = [.. node.Pods.Where(run => run.PodName != "etcd-r2")],
            Etcd = node.Etcd with { Health = PodHealth.Bad("it does not answer") },
            Ends = Ends("etcd-r2"),
        };

    private static Dictionary<string, IReadOnlyList<ContainerTermination>> Ends(string pod) =>
        new(StringComparer.Ordinal) { [pod] = Parse("1@0-1 1@11-12 1@32-33") };

    /// <summary>CODE@FROM-TO in seconds, for each container.</summary>
    private static IReadOnlyList<ContainerTermination> Parse(string ends) =>
        [
            .. ends.Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Select(
                    (end, number) =>
                    {
                        var parts = end.Split('@', '-').Select(int.Parse).ToArray();
                        return new ContainerTermination($"c{number}", parts[0], Start.AddSeconds(parts[1]), Start.AddSeconds(parts[2]));
                    }
                ),
        ];
}

using Cpctl.Cluster.KubernetesService;

namespace Cpctl.Cluster.Tests.KubernetesService;

[Trait("Category", "Unit")]
public class ReadyApiServerTrackerTests
{
    private readonly ReadyApiServerTracker _servers = new();

    [Fact]
    public void HasSuspect_OnlyBetweenTheFirstFailureAndTheRemoval()
    {
        bool After(bool ready)
        {
            _servers.Observe(new Dictionary<string, bool> { ["a"] = true, ["b"] = ready });
            return _servers.HasSuspect;
        }

        Assert.Equal([false, false, true, false, false], [After(false), After(true), After(false), After(false), After(false)]);
    }

    /// <param name="rounds">The answers of each round: a server's name, with a minus if it is not ready.</param>
    /// <param name="published">After each round.</param>
    [Theory]
    [InlineData("-a -b", "")] // nobody has ever answered
    [InlineData("a -b, a b", "a, a b")] // the first good answer is enough
    [InlineData("a b, a -b, a -b", "a b, a b, a")] // one lost answer changes nothing
    [InlineData("a b, a", "a b, a")] // a node that is gone is taken out at once
    [InlineData("a b, -a -b, -a -b, -a", "a b, a b, a b, a")] // the last ones stay if nobody answers
    public void Observe_RoundsOfAnswers_PublishesWhoCanServe(string rounds, string published)
    {
        foreach (var (answers, expected) in rounds.Split(", ").Zip(published.Split(", ")))
        {
            _servers.Observe(answers.Split(' ').ToDictionary(answer => answer.TrimStart('-'), answer => answer[0] != '-'));

            Assert.Equal(expected, string.Join(' ', _servers.Published));
        }
    }
}

using Cpctl.Agent.Certificates;
using Cpctl.Agent.Tests.Simulated;

namespace Cpctl.Agent.Tests.MainLoop;

[Trait("Category", "Unit")]
public sealed class LastingFailureTests
{
    [Fact]
    public async Task Turn_AManifestCannotBeWritten_FallsBackAndSucceedsAtARetry()
    {
        using var simulation = new Simulation();
        await simulation.AfterFirstRevisionAsync();
        var obstacle = Directory.CreateDirectory(simulation.Paths.Manifest("cpctl-agent-r2"));
        var revision = Simulation.Next(Simulation.First, spec => spec, "cpctl:next");
        simulation.Offer(revision);

        await simulation.UntilFallenBackAsync(from: 2);

        Assert.StartsWith("the step \"start cpctl-agent-r2\" failed for ", simulation.State.FailureReason, StringComparison.Ordinal);
        Assert.Equal(1, simulation.State.LastGood);
        Assert.Empty(simulation.Node.Violations);

        obstacle.Delete();
        await simulation.RollOutAsync(revision, retry: 1);
        Assert.Equal(2, simulation.State.LastGood);
    }

    [Theory]
    [InlineData(2, false, 2L)]
    [InlineData(2, true, null)]
    [InlineData(1, false, null)]
    public async Task Turn_PreparationKeepsFailing_FailsOnlyARevisionOnTrialThatAwaitsNobody(long revision, bool awaitsKeys, long? failed)
    {
        using var simulation = new Simulation();
        await simulation.AfterFirstRevisionAsync();
        simulation.Preparation.Errors[revision] = awaitsKeys ? new KeysPendingException("not sealed yet") : new IOException("read-only");
        simulation.Kill();
        simulation.Offer(revision == 1 ? Simulation.First : Simulation.Next(Simulation.First, spec => spec, "cpctl:next"));

        await simulation.TurnsAsync(400);

        Assert.Equal(failed, simulation.State.Failed);
    }

    /// <summary>A disk that is full: what the agent does fails, and so does writing down that it failed.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Turn_JournalCannotBeWritten_IsReportedWithTheStepAndWorksWhenItCanAgain(long revision)
    {
        using var simulation = new Simulation();
        await (revision == 1 ? simulation.AfterBootstrap().TurnsAsync(1) : simulation.AfterFirstRevisionAsync());
        Assert.Empty(simulation.Failures.Lasting);
        simulation.BreakJournal();
        simulation.Offer(revision == 1 ? Simulation.First : Simulation.Next(Simulation.First, spec => spec, "cpctl:next"));

        await simulation.TurnsAsync(50);

        var failure = Assert.Single(simulation.Failures.Lasting);
        Assert.Equal("changing the node", failure.Activity);
        Assert.Contains(": Cannot access a", failure.Error, StringComparison.Ordinal);

        simulation.Kill();
        await simulation.ConvergeAsync();
        Assert.Equal(revision, simulation.State.LastGood);
        Assert.Empty(simulation.Node.Violations);
    }
}

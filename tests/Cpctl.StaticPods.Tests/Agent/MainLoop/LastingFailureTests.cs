using Cpctl.StaticPods.Tests.Agent.Simulated;

namespace Cpctl.StaticPods.Tests.Agent.MainLoop;

[Trait("Category", "Unit")]
public sealed class LastingFailureTests
{
    [Fact]
    public async Task Turn_AStepKeepsFailing_IsReportedWithTheStepAndTheError()
    {
        using var simulation = new Simulation();
        await simulation.AfterFirstRevisionAsync();
        Assert.Empty(simulation.Failures.Lasting);
        simulation.BreakJournal();
        simulation.Offer(Simulation.Next(Simulation.First, spec => spec, "cpctl:next"));

        await simulation.UntilAsync(() => simulation.Failures.Lasting.Count > 0);

        var failure = Assert.Single(simulation.Failures.Lasting);
        Assert.Equal("changing the node", failure.Activity);
        Assert.Contains(": Cannot access a", failure.Error, StringComparison.Ordinal);
    }
}

using Cpctl.Agent.Tests.Simulated;

namespace Cpctl.Agent.Tests.Observing;

[Trait("Category", "Unit")]
public sealed class OwnCrashReporterTests : IDisposable
{
    private const string Self = "cpctl-agent-r1";

    private readonly Simulation _simulation = new();

    private bool IsNamed => _simulation.Failures.Lasting.Any(failure => failure.Activity == "serving the local endpoint");

    public void Dispose() => _simulation.Dispose();

    [Theory]
    [InlineData(2, true, 137, 30, true)]
    [InlineData(1, true, 137, 30, false)]
    [InlineData(2, false, 255, 30, false)]
    [InlineData(2, true, 0, 30, false)]
    [InlineData(2, true, 137, 120, false)]
    public async Task Turn_AfterRestarts_NamesOnlyRepeatedCrashes(int restarts, bool keepsSandbox, int code, int ran, bool isNamed)
    {
        await RestartAsync(restarts);
        (_simulation.Node.Cri.KeepsSandboxes, _simulation.Node.Cri.Exit) = (keepsSandbox, (code, TimeSpan.FromSeconds(ran)));

        await _simulation.TurnAsync();

        Assert.Equal(isNamed, IsNamed);
    }

    [Fact]
    public async Task Turn_TheAgentsReplacementIsPending_NamesItsCrashes()
    {
        await RestartAsync(2);
        _simulation.Node.AbsentImages.Add("cpctl:next");
        _simulation.Offer(Simulation.Next(Simulation.First, spec => spec, "cpctl:next"));

        await _simulation.TurnsAsync(5);

        Assert.Contains("cpctl:next", _simulation.Node.Cri.Pulled);
        Assert.NotNull(_simulation.Node.Running(Self));
        Assert.True(IsNamed);
    }

    [Fact]
    public async Task Turn_TheContainerIsTwoMinutesOld_EndsTheReport()
    {
        await RestartAsync(2);
        await _simulation.TurnAsync();
        Assert.True(IsNamed);

        _simulation.Node.Cri.Epoch -= TimeSpan.FromSeconds(120 + _simulation.Node.Running(Self)!.Id);
        await _simulation.TurnAsync();

        Assert.False(IsNamed);
    }

    /// <summary>The containers are dated an hour ahead, as after the clock was set back.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Turn_TwoMinutesAfterTheStart_EndsTheReport(bool hasRevision)
    {
        await RestartAsync(2);
        _simulation.Node.Cri.Epoch += TimeSpan.FromHours(1);
        await _simulation.TurnAsync();
        if (!hasRevision)
            _simulation.Api.Target(2, null);

        await _simulation.TurnsAsync(118);
        Assert.True(IsNamed);
        await _simulation.TurnAsync();
        Assert.False(IsNamed);
    }

    private async Task RestartAsync(int restarts)
    {
        var node = (await _simulation.AfterFirstRevisionAsync()).Node;
        _simulation.Kill();
        for (var restart = 0; restart < restarts; restart++)
        {
            node.Running(Self)!.Kill(node.Now);
            for (var tick = 0; tick < 600 && node.Running(Self) is null; tick++)
                node.Tick();
            Assert.NotNull(node.Running(Self));
        }

        (node.Cri.KeepsSandboxes, node.Cri.Epoch) = (true, _simulation.Time.GetUtcNow());
    }
}

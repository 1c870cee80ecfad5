using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Rollout;

namespace Cpctl.Cli.Tests.Rollout;

[Trait("Category", "Unit")]
public sealed class RolloutWritesTests : IDisposable
{
    private readonly SimulatedRollout _simulation = new();

    private RolloutPauseResumeHandler Handler => new(_simulation.Api, _simulation.Console, _simulation.Time);

    public void Dispose() => _simulation.Dispose();

    [Theory]
    [InlineData(false, true, true)]
    [InlineData(true, false, false)]
    [InlineData(true, true, true)]
    public async Task Set_Paused_IsAsAsked(bool before, bool asked, bool after)
    {
        _simulation.Put("AsExpected", "False", "", latest: 1, paused: before);

        Assert.Equal(0, await PauseAsync(asked));

        Assert.Equal(after, PauseAnnotation.IsRolloutPaused(_simulation.ControlPlane));
        Assert.Equal(before == asked ? 0 : 1, _simulation.Api.Writes.Count);
    }

    [Fact]
    public async Task Set_DryRun_WritesNothing()
    {
        _simulation.Put("AsExpected", "False", "", latest: 1);

        await PauseAsync(paused: true, dryRun: true);

        Assert.Empty(_simulation.Api.Writes);
        Assert.Contains("would pause the rollout", _simulation.Output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Retry_NodesThatGaveUp_AreAskedOnceMore()
    {
        _simulation.PutNode("cp1", target: 5, runs: 4, failed: 5);
        _simulation.PutNode("cp2", target: 4, runs: 4);
        _simulation.PutNode("cp3", target: 5, runs: 5, failed: 3);

        Assert.Equal(0, await RetryAsync());
        Assert.Equal(0, await RetryAsync());

        Assert.Equal(2, Node("cp1").Spec.Retry);
        Assert.All(["cp2", "cp3"], name => Assert.Null(Node(name).Spec.Retry));
    }

    [Theory]
    [InlineData(5, true, "cp1 tries revision 5 once more\n")]
    [InlineData(6, false, "cp1 no longer needs a retry\n")]
    public async Task Retry_NodeIsWrittenMeanwhile_DecidesAgain(int target, bool retries, string output)
    {
        _simulation.PutNode("cp1", target: 5, runs: 4, failed: 5);
        _simulation.Api.Refuse = (verb, _) =>
        {
            if (verb is not ("get" or "list"))
            {
                _simulation.Api.Refuse = (_, _) => null;
                _simulation.PutNode("cp1", target, runs: 4, failed: 5);
            }

            return null;
        };

        Assert.Equal(0, await RetryAsync());

        Assert.Equal((retries, output), (Node("cp1").Spec.Retry == 1, _simulation.Output.ToString()));
    }

    [Fact]
    public async Task Retry_DryRun_OnlySaysWhatItWouldDo()
    {
        _simulation.PutNode("cp1", target: 5, runs: 4, failed: 5);

        await RetryAsync(dryRun: true);

        Assert.Empty(_simulation.Api.Writes);
        Assert.Equal("would have cp1 try revision 5 once more\n", _simulation.Output.ToString());
    }

    [Fact]
    public async Task Retry_NothingFailed_IsDoneAlready()
    {
        _simulation.PutNode("cp1", target: 5, runs: 5);

        Assert.Equal(0, await RetryAsync());
        Assert.Contains("nothing to retry", _simulation.Output.ToString(), StringComparison.Ordinal);
    }

    private ControlPlaneNode Node(string name) => _simulation.Api.Get(ResourceTypes.ControlPlaneNodes, null, name);

    private Task<int> PauseAsync(bool paused, bool dryRun = false) =>
        Handler.PauseAsync(paused, dryRun, TestContext.Current.CancellationToken);

    /// <summary>Runs `cpctl rollout retry` with agents that never answer, advancing the clock until the command stops waiting.</summary>
    private async Task<int> RetryAsync(bool dryRun = false)
    {
        _simulation.Put("RollingOut", "True", "", latest: 5);
        return await _simulation.PassAsync(Handler.RetryAsync(dryRun, TestContext.Current.CancellationToken));
    }
}

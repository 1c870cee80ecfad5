using Cpctl.Api.Contract;
using Cpctl.KubeClient.Resilience;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.KubeClient.Tests.Resilience;

[Trait("Category", "Unit")]
public sealed class PollingTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly List<string> _said = [];

    private Polling Sut => new(_time);

    [Fact]
    public async Task Until_ConditionHoldsAtOnce_SaysNothing()
    {
        await Sut.UntilAsync("etcd", TimeSpan.FromSeconds(1), _ => Task.FromResult<string?>(null), _said.Add, "look", Cancellation);
        Assert.Empty(_said);
    }

    [Fact]
    public async Task Until_NeverHolds_GivesUpWithWhatIsMissing()
    {
        var check = CheckThatTakes(TimeSpan.FromSeconds(31));
        var error = await Assert.ThrowsAsync<CpctlException>(() =>
            Sut.UntilAsync("the temporary etcd", TimeSpan.FromSeconds(30), check, _ => { }, "look at its log", Cancellation)
        );
        Assert.Equal(
            (ExitCode.Failed, "waited 30 s for the temporary etcd", "it does not answer", "look at its log"),
            (error.Code, error.What, error.Why, error.Remedy)
        );
    }

    [Fact]
    public async Task Until_HoldsAtTheThirdLook_TellsTwice()
    {
        var looks = 0;
        var waiting = Sut.UntilAsync(
            "it",
            TimeSpan.FromSeconds(30),
            _ => Task.FromResult(++looks < 3 ? $"look {looks}" : null),
            _said.Add,
            "",
            Cancellation
        );
        while (!waiting.IsCompleted)
        {
            _time.Advance(Polling.Interval);
            await Task.Yield();
        }

        await waiting;
        Assert.Equal(["look 1", "look 2"], _said);
    }

    [Fact]
    public async Task TryUntil_NeverHolds_ReturnsWhatIsMissing()
    {
        var missing = await Sut.TryUntilAsync(TimeSpan.Zero, CheckThatTakes(TimeSpan.FromSeconds(1)), report: null, Cancellation);

        Assert.Equal("it does not answer", missing);
    }

    /// <summary>Returns a check that fails slowly, so that a single one outlasts the limit.</summary>
    private Func<CancellationToken, Task<string?>> CheckThatTakes(TimeSpan span) =>
        _ =>
        {
            _time.Advance(span);
            return Task.FromResult<string?>("it does not answer");
        };
}

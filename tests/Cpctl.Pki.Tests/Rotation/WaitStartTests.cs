using Cpctl.Pki.Rotation;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Pki.Tests.Rotation;

[Trait("Category", "Unit")]
public sealed class WaitStartTests
{
    private readonly SteppingTime _time = new();

    [Theory]
    [InlineData(null, 3600, 30)]
    [InlineData(null, -3600, 30)]
    [InlineData(100, 3600, 130)] // another operator began the wait
    [InlineData(-3600, 0, 30)] // by a clock that is ahead
    public void Of_ClockSteps_OnlyElapsedTimeCounts(int? storedAge, int step, int expectedAge)
    {
        var sut = new WaitStart(_time);
        var stored = sut.Of(1, storedAge is { } age ? _time.GetUtcNow().AddSeconds(-age) : null);

        _time.Elapsed.Advance(TimeSpan.FromSeconds(30));
        _time.Step = step;

        Assert.Equal(expectedAge, (_time.GetUtcNow() - sut.Of(1, stored)).TotalSeconds);
        Assert.Equal(_time.GetUtcNow(), sut.Of(2, _time.GetUtcNow()));
    }

    private sealed class SteppingTime : TimeProvider
    {
        public FakeTimeProvider Elapsed { get; } = new();

        public int Step { get; set; }

        public override long TimestampFrequency => Elapsed.TimestampFrequency;

        public override long GetTimestamp() => Elapsed.GetTimestamp();

        public override DateTimeOffset GetUtcNow() => Elapsed.GetUtcNow().AddSeconds(Step);
    }
}

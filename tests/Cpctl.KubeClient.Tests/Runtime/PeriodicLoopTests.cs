using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.KubeClient.Tests.Runtime;

[Trait("Category", "Unit")]
public sealed class PeriodicLoopTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly FakeTimeProvider _time = new();
    private readonly FailureTracker _failures;

    public PeriodicLoopTests() => _failures = new FailureTracker(_time);

    [Theory]
    [InlineData(0, 5000, 5000)]
    [InlineData(20, 5000, 5480)]
    [InlineData(490, 5000, 5010)]
    [InlineData(20, 2000, 2000)]
    public void Aligned_LongPause_EndsAtTheNextHalfSecond(int elapsed, int pause, int expected)
    {
        _time.Advance(TimeSpan.FromMilliseconds(elapsed));

        Assert.Equal(expected, PeriodicLoop.Aligned(TimeSpan.FromMilliseconds(pause), _time).TotalMilliseconds, tolerance: 0.1);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Run_RoundsFailForAMinute_AreRetriedSoonAndReportedUntilOneSucceeds(bool throws)
    {
        FailureTracker.Current = _failures;
        var reported = new List<string?>();
        var pauses = new List<double>();
        var loop = new PeriodicLoop("test", _time)
        {
            Pause = (pause, _) =>
            {
                pauses.Add(pause.TotalSeconds);
                _time.Advance(pause);
                reported.Add(_failures.Lasting.SingleOrDefault()?.Error);
                return Task.CompletedTask;
            },
        };

        await loop.RunAsync(RoundAsync, Cancellation);

        Assert.Equal([1, 2, 4, 8, 10, 10, 10, 3600], pauses);
        Assert.Equal([null, null, null, null, null, "disk full", "disk full", null], reported);

        Task<TimeSpan> RoundAsync(CancellationToken token)
        {
            if (pauses.Count < 7 && throws)
                throw new IOException("disk full");
            if (pauses.Count < 7)
                TrackedWorkAttempt.Fail("disk full");
            return Task.FromResult(pauses.Count < 8 ? Hour : PeriodicLoop.End);
        }
    }

    [Fact]
    public async Task Attempt_WorkBlocksAndIgnoresCancellation_IsReportedWhileItLasts()
    {
        FailureTracker.Current = _failures;

        var whileBlocked = await new TrackedWorkAttempt("writing", TrackedWorkAttempt.DefaultLimit, _time)
        {
            Step = "write the manifest",
        }.RunAsync(
            _ =>
            {
                _time.Advance(TrackedWorkAttempt.DefaultLimit);
                return Task.FromResult(_failures.Lasting);
            },
            Cancellation
        );

        Assert.Equal("write the manifest has not finished within 45s", Assert.Single(whileBlocked).Error);
        Assert.Empty(_failures.Lasting);
    }

    [Fact]
    public async Task Attempt_WorkNeverEnds_IsCancelledAndStaysReported()
    {
        FailureTracker.Current = _failures;
        var running = new TrackedWorkAttempt("waiting", TrackedWorkAttempt.DefaultLimit, _time).RunAsync(
            token => new TaskCompletionSource<bool>().Task.WaitAsync(token),
            Cancellation
        );

        _time.Advance(TrackedWorkAttempt.DefaultLimit * 4);

        await Assert.ThrowsAsync<TimeoutException>(() => running);
        Assert.StartsWith("it was cancelled after 3m", Assert.Single(_failures.Lasting).Error, StringComparison.Ordinal);
    }

    [Fact]
    public void SucceedsAfter_AWatchEndsEarlyAndThenLasts_OnlyTheLastingOneEndsTheFailure()
    {
        _failures.Failed("watching", new KubernetesTransportException("refused", inner: null));
        _failures.SucceedsAfter("watching", FailureTracker.ReportAfter)!.Dispose();
        _time.Advance(FailureTracker.ReportAfter);
        Assert.True(Assert.Single(_failures.Lasting).IsApiError);

        using var lasting = _failures.SucceedsAfter("watching", FailureTracker.ReportAfter);
        _time.Advance(FailureTracker.ReportAfter);

        Assert.Empty(_failures.Lasting);
    }
}

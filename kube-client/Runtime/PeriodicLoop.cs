namespace Cpctl.KubeClient.Runtime;

/// <summary>
/// Repeats a round of work with pauses in between. Every controller that has no work queue uses this loop. Each round is an
/// <see cref="TrackedWorkAttempt"/>, and one that fails is retried with back-off.
/// </summary>
public sealed class PeriodicLoop(string name, TimeProvider time)
{
    /// <summary>The value that a round returns, instead of a delay, to end the loop.</summary>
    public static readonly TimeSpan End = TimeSpan.MinValue;

    private static readonly TimeSpan LongPause = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LastRetry = TimeSpan.FromSeconds(10);

    public TimeSpan Limit { get; init; } = TrackedWorkAttempt.DefaultLimit;

    public TimeSpan FirstPause { get; init; }

    /// <summary>
    /// The function that waits between rounds; a delay by default. A controller can supply a wait that ends early when its inputs
    /// change.
    /// </summary>
    public Func<TimeSpan, CancellationToken, Task> Pause { get; init; } = (pause, token) => Task.Delay(Aligned(pause, time), time, token);

    /// <summary>
    /// Extends a long pause to the clock's next half second, so that all periodic loops wake together. Waking the process costs more CPU
    /// than most loop iterations do.
    /// </summary>
    internal static TimeSpan Aligned(TimeSpan pause, TimeProvider time)
    {
        var beyond = (time.GetElapsedTime(0) + pause).Ticks % Step.Ticks;
        return pause < LongPause || beyond == 0 ? pause : pause + Step - TimeSpan.FromTicks(beyond);
    }

    public Task RunAsync(Action<CancellationToken> round, TimeSpan interval, CancellationToken cancellationToken) =>
        RunAsync(
            token =>
            {
                round(token);
                return Task.FromResult(interval);
            },
            cancellationToken
        );

    public Task RunAsync(Func<CancellationToken, Task> round, TimeSpan interval, CancellationToken cancellationToken) =>
        RunAsync(
            async token =>
            {
                await round(token);
                return interval;
            },
            cancellationToken
        );

    /// <param name="round">Returns the pause before the next round.</param>
    public async Task RunAsync(Func<CancellationToken, Task<TimeSpan>> round, CancellationToken cancellationToken)
    {
        var (activity, failures) = ($"controller {name}", 0);
        try
        {
            for (var pause = FirstPause; pause != End; )
            {
                if (pause > TimeSpan.Zero)
                    await Pause(pause, cancellationToken);
                cancellationToken.ThrowIfCancellationRequested();

                var attempt = new TrackedWorkAttempt(activity, Limit, time);
                var retry = Backoff.Delay(failures, FirstRetry, LastRetry);
                try
                {
                    pause = await attempt.RunAsync(round, cancellationToken);
                }
                catch (Exception) when (!cancellationToken.IsCancellationRequested)
                {
                    pause = retry;
                }

                failures = attempt.HasFailed ? failures + 1 : 0;
                if (attempt.HasFailed && retry < pause)
                    pause = retry;
            }
        }
        finally
        {
            FailureTracker.Current?.Succeeded(activity);
        }
    }
}

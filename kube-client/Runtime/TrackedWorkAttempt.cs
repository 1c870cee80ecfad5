using Cpctl.Api.Contract.Resources;

namespace Cpctl.KubeClient.Runtime;

/// <summary>
/// A single run of recurring work, such as a reconcile, a periodic round or a step of the agent. It gives the work a deadline and records
/// the outcome in <see cref="FailureTracker.Current"/>.
/// </summary>
/// <param name="limit">
/// Work that takes longer is reported in the node's status, even if it hangs and ignores cancellation. The work is cancelled only after
/// four times this limit, so that a slow machine still finishes it.
/// </param>
public sealed class TrackedWorkAttempt(string activity, TimeSpan limit, TimeProvider time)
{
    public static readonly TimeSpan DefaultLimit = TimeSpan.FromSeconds(45);

    private const int LimitsUntilCancelled = 4;

    private static readonly AsyncLocal<TrackedWorkAttempt?> Running = new();

    private readonly FailureTracker? _failures = FailureTracker.Current;
    private FailingActivityStatus? _failure;

    /// <summary>
    /// The name of the step that this attempt performs within its activity, used as a prefix of reported errors; null for none.
    /// </summary>
    public string? Step { get; init; }

    internal bool HasFailed => _failure is not null;

    /// <summary>
    /// Marks the attempt in which the calling code runs as failed, for code that catches an error instead of throwing it. Only the
    /// attempt's first error is recorded.
    /// </summary>
    public static void Fail(Exception error) => Running.Value?.Note(FailureTracker.Describe(error));

    /// <inheritdoc cref="Fail(Exception)"/>
    public static void Fail(string text, string? remedy = null) =>
        Running.Value?.Note(new FailingActivityStatus { Error = text, Remedy = remedy });

    /// <summary>Runs the work with a deadline and records whether it failed. Exceptions are rethrown.</summary>
    /// <exception cref="TimeoutException">The work was cancelled at its deadline.</exception>
    public async Task<T> RunAsync<T>(Func<CancellationToken, Task<T>> work, CancellationToken cancellationToken)
    {
        Running.Value = this;
        var started = time.GetTimestamp();
        using var deadline = new TimeoutToken(limit * LimitsUntilCancelled, time, cancellationToken);
        _failures?.Begin(activity, Step, limit);
        try
        {
            return await work(deadline.Token);
        }
        catch (OperationCanceledException e) when (deadline.TimedOut && !cancellationToken.IsCancellationRequested)
        {
            var timeout = new TimeoutException($"it was cancelled after {GoDuration.Format(limit * LimitsUntilCancelled)}", e);
            Note(FailureTracker.Describe(timeout));
            throw timeout;
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            Note(FailureTracker.Describe(e));
            throw;
        }
        finally
        {
            _failures?.End(activity, _failure, wasOverdue: time.GetElapsedTime(started) >= limit);
        }
    }

    private void Note(FailingActivityStatus failure) =>
        _failure ??= Step is null ? failure : failure with { Error = $"{Step}: {failure.Error}" };
}

using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Kubernetes.Runtime;

/// <summary>
/// One run of work that is repeated: a reconcile, a periodic round or a step of the agent. It gives the work a deadline and records the
/// outcome in <see cref="FailureTracker.Current"/>.
/// </summary>
/// <param name="limit">
/// Work that takes longer is reported, even if it ignores cancellation. It is cancelled only after four times as long, so that a slow
/// machine still finishes it.
/// </param>
public sealed class Attempt(string activity, TimeSpan limit, TimeProvider time)
{
    public static readonly TimeSpan DefaultLimit = TimeSpan.FromSeconds(45);

    private const int LimitsUntilCancelled = 4;

    private static readonly AsyncLocal<Attempt?> Running = new();

    private readonly FailureTracker? _failures = FailureTracker.Current;
    private FailureStatus? _failure;

    /// <summary>Names the part of the activity that this attempt performs; it precedes the error's text.</summary>
    public string? Step { get; init; }

    internal bool HasFailed => _failure is not null;

    /// <summary>Marks the surrounding attempt as failed, for a caller that handles the error. The first error counts.</summary>
    public static void Fail(Exception error) => Running.Value?.Note(FailureTracker.Describe(error));

    /// <inheritdoc cref="Fail(Exception)"/>
    public static void Fail(string text, string? remedy = null) => Running.Value?.Note(new FailureStatus { Error = text, Remedy = remedy });

    /// <summary>Runs the work and passes its exceptions on.</summary>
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

    private void Note(FailureStatus failure) => _failure ??= Step is null ? failure : failure with { Error = $"{Step}: {failure.Error}" };
}

using Cpctl.KubeClient.Metrics;
using Microsoft.Extensions.Logging;

namespace Cpctl.KubeClient.Runtime;

/// <summary>
/// Runs work in at most one of several processes, by holding a Lease. Failed renewals end leadership only at the renew deadline; a Lease
/// that names another holder ends it at once. On loss, the work is cancelled and awaited before the process competes again. The lease is
/// released when the work ends or is cancelled.
/// </summary>
public sealed partial class LeaderElector
{
    private readonly LeaderElectorOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly LeaseLock _lease;

    /// <exception cref="ArgumentException">The options violate LeaseDuration &gt; RenewDeadline &gt; RetryPeriod.</exception>
    public LeaderElector(IKubernetesClient client, LeaderElectorOptions options, TimeProvider time, ILogger logger)
    {
        if (
            options.LeaseDuration <= options.RenewDeadline
            || options.RenewDeadline <= options.RetryPeriod
            || options.RetryPeriod <= TimeSpan.Zero
        )
        {
            throw new ArgumentException("Leader election needs LeaseDuration > RenewDeadline > RetryPeriod > 0.", nameof(options));
        }

        _options = options;
        _time = time;
        _logger = logger;
        _lease = new LeaseLock(client, options, time);
    }

    public bool IsLeader { get; private set; }

    /// <summary>
    /// Why the last attempt to read or write the Lease failed; null if the API calls succeeded, even if another process holds the Lease.
    /// </summary>
    public string? Problem { get; private set; }

    /// <summary>The Lease's holder when it was last read; null before the first read, or when nobody holds it.</summary>
    public string? CurrentHolder => _lease.ObservedHolder;

    /// <summary>Competes until cancelled; returns when the work returns by itself, and throws what the work throws.</summary>
    /// <param name="work">Run while leading; must stop when its token is cancelled.</param>
    public async Task RunAsync(Func<CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        while (true)
        {
            var acquired = await AcquireAsync(cancellationToken);
            LogAcquired(_logger, _options.Namespace, _options.Name, _options.Identity);
            IsLeader = true;
            ControllerRuntimeMetrics.Leads(_options.Name);
            try
            {
                if (await LeadAsync(work, acquired, cancellationToken))
                    return;
            }
            finally
            {
                IsLeader = false;
                await ReleaseAsync();
            }
        }
    }

    private async Task<long> AcquireAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            // Start timing the lease before the request, so that it expires here before it does for other candidates.
            var started = _time.GetTimestamp();
            using var attempt = new TimeoutToken(_options.RenewDeadline, _time, cancellationToken);
            try
            {
                var result = await _lease.TryHoldAsync(attempt.Token);
                Problem = null;
                if (result == LeaseAcquireResult.Held)
                    return started;
            }
            catch (Exception ex)
            {
                // If the process is shutting down, throw a cancellation instead of reporting the failure.
                cancellationToken.ThrowIfCancellationRequested();
                Problem = ApiRejectionClassifier.Explain(ex);
                LogAcquireFailed(_logger, _options.Namespace, _options.Name, ex.Message);
            }

            await Task.Delay(_options.RetryPeriod * (1 + (Random.Shared.NextDouble() * 0.2)), _time, cancellationToken);
        }
    }

    /// <summary>Runs the work while renewing the lease. Returns true if the work ended by itself, false if leadership was lost.</summary>
    private async Task<bool> LeadAsync(Func<CancellationToken, Task> work, long acquired, CancellationToken cancellationToken)
    {
        using var leading = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var renewing = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var working = Task.Run(() => work(leading.Token), CancellationToken.None);
        var renewal = RenewUntilLostAsync(acquired, renewing.Token);
        var first = await Task.WhenAny(working, renewal);
        if (first == renewal)
        {
            await leading.CancelAsync();
            try
            {
                await working;
            }
            catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
            {
                LogStoppedWork(_logger, ex.Message);
            }

            cancellationToken.ThrowIfCancellationRequested();
            return false;
        }

        await renewing.CancelAsync();
        await renewal;
        await working;
        return true;
    }

    /// <summary>Renews the lease until leadership is lost or the token is cancelled.</summary>
    private async Task RenewUntilLostAsync(long renewed, CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                var left = _options.RenewDeadline - _time.GetElapsedTime(renewed);
                await Task.Delay(
                    left < _options.RetryPeriod ? TimeSpan.FromTicks(Math.Max(0, left.Ticks)) : _options.RetryPeriod,
                    _time,
                    cancellationToken
                );
                left = _options.RenewDeadline - _time.GetElapsedTime(renewed);
                if (left <= TimeSpan.Zero)
                {
                    LogDeadlinePassed(_logger, _options.Namespace, _options.Name, _options.RenewDeadline.TotalSeconds);
                    return;
                }

                var started = _time.GetTimestamp();
                switch (await TryRenewAsync(left, cancellationToken))
                {
                    case LeaseAcquireResult.Held:
                        renewed = started;
                        break;
                    case LeaseAcquireResult.HeldByOther:
                        LogTakenOver(_logger, _options.Namespace, _options.Name, _lease.ObservedHolder ?? "");
                        return;
                }
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // Stop renewing the lease, because the caller cancelled.
        }
    }

    private async Task<LeaseAcquireResult> TryRenewAsync(TimeSpan left, CancellationToken cancellationToken)
    {
        using var attempt = new TimeoutToken(left, _time, cancellationToken);
        try
        {
            var result = await _lease.TryHoldAsync(attempt.Token);
            Problem = null;
            return result;
        }
        catch (Exception ex)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Problem = ApiRejectionClassifier.Explain(ex);
            LogRenewFailed(_logger, _options.Namespace, _options.Name, left.TotalSeconds, ex.Message);
            return LeaseAcquireResult.Unknown;
        }
    }

    private async Task ReleaseAsync()
    {
        using var attempt = new CancellationTokenSource(_options.RetryPeriod, _time);
        try
        {
            await _lease.ReleaseAsync(attempt.Token);
        }
        catch (Exception ex)
        {
            // Only log the failed release, because the lease expires by itself.
            LogReleaseFailed(_logger, _options.Namespace, _options.Name, ex.Message);
        }
    }

    [LoggerMessage(1230, LogLevel.Information, "Leading {Namespace}/{Name} as {Identity}.")]
    private static partial void LogAcquired(ILogger logger, string @namespace, string name, string identity);

    [LoggerMessage(1231, LogLevel.Debug, "Lease {Namespace}/{Name} could not be acquired: {Reason}")]
    private static partial void LogAcquireFailed(ILogger logger, string @namespace, string name, string reason);

    [LoggerMessage(
        1232,
        LogLevel.Warning,
        "Lease {Namespace}/{Name} could not be renewed, leadership lasts {LeftSeconds} s more: {Reason}"
    )]
    private static partial void LogRenewFailed(ILogger logger, string @namespace, string name, double leftSeconds, string reason);

    [LoggerMessage(1233, LogLevel.Error, "Lost {Namespace}/{Name}: not renewed for {DeadlineSeconds} s.")]
    private static partial void LogDeadlinePassed(ILogger logger, string @namespace, string name, double deadlineSeconds);

    [LoggerMessage(1234, LogLevel.Error, "Lost {Namespace}/{Name}: {Holder} holds it now.")]
    private static partial void LogTakenOver(ILogger logger, string @namespace, string name, string holder);

    [LoggerMessage(1235, LogLevel.Debug, "Lease {Namespace}/{Name} could not be released: {Reason}")]
    private static partial void LogReleaseFailed(ILogger logger, string @namespace, string name, string reason);

    [LoggerMessage(1236, LogLevel.Information, "Work stopped after leadership was lost: {Reason}")]
    private static partial void LogStoppedWork(ILogger logger, string reason);
}

/// <summary>Which Lease to hold and how. Needs LeaseDuration &gt; RenewDeadline &gt; RetryPeriod.</summary>
public sealed record LeaderElectorOptions
{
    public required string Namespace { get; init; }

    public required string Name { get; init; }

    /// <summary>
    /// This candidate's name in the lease. It must be unique per process start: two processes with one identity would both believe that
    /// they lead.
    /// </summary>
    public required string Identity { get; init; }

    /// <summary>
    /// This process's cpctl version, which it records in the lease as leader; null to ignore versions. If a newer version led last, this
    /// process waits an extra <see cref="NewerGoesFirst"/> before taking over, because it may not understand that version's data.
    /// </summary>
    public string? Release { get; init; }

    /// <summary>
    /// How long an older cpctl version waits before it takes a free lease that a newer version held last. A newer candidate needs seconds
    /// to take it, or half a minute if it is restarting. If none does, as after a downgrade, the older version leads.
    /// </summary>
    public TimeSpan NewerGoesFirst { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Other candidates take over when they have observed no renewal for this long, by their own clocks.</summary>
    public TimeSpan LeaseDuration { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>How long the leader may fail to renew the lease before it gives up leadership.</summary>
    public TimeSpan RenewDeadline { get; init; } = TimeSpan.FromSeconds(10);

    public TimeSpan RetryPeriod { get; init; } = TimeSpan.FromSeconds(2);
}

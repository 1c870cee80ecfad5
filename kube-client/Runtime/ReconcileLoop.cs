using Cpctl.KubeClient.Metrics;
using Microsoft.Extensions.Logging;

namespace Cpctl.KubeClient.Runtime;

/// <summary>
/// Takes keys off a queue, one at a time, and reconciles them. A reconcile that throws is retried with back-off; conflicts and
/// an unreachable API server are ordinary and logged quietly. This is the loop of every <see cref="KeyedController{TKey}"/>.
/// </summary>
internal sealed partial class ReconcileLoop<TKey>
    where TKey : notnull
{
    private readonly WorkQueue<TKey> _queue;
    private readonly Func<TKey, CancellationToken, Task<ReconcileResult>> _reconcile;
    private readonly ILogger _logger;

    /// <param name="name">Name of the controller, for logs.</param>
    /// <param name="queue">The source of keys. The caller keeps ownership.</param>
    /// <param name="reconcile">Safe to repeat; brings one key from observed to desired state.</param>
    public ReconcileLoop(string name, WorkQueue<TKey> queue, Func<TKey, CancellationToken, Task<ReconcileResult>> reconcile, ILogger logger)
    {
        Name = name;
        _queue = queue;
        _reconcile = reconcile;
        _logger = logger;
        ControllerRuntimeMetrics.Watch(name, () => queue.Count);
    }

    public string Name { get; }

    /// <summary>The time limit of a reconcile; see <see cref="TrackedWorkAttempt"/>.</summary>
    public TimeSpan Limit { get; init; } = TrackedWorkAttempt.DefaultLimit;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var key = await _queue.TakeAsync(cancellationToken);
            var started = _queue.Time.GetTimestamp();
            try
            {
                var attempt = new TrackedWorkAttempt($"controller {Name} for {key}", Limit, _queue.Time);
                var result = await attempt.RunAsync(token => _reconcile(key, token), cancellationToken);
                if (attempt.HasFailed)
                    _queue.AddRateLimited(key);
                else
                    _queue.Forget(key);
                if (result.RequeueAfter is { } delay)
                    _queue.AddAfter(key, delay);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                throw;
            }
            catch (Exception ex)
            {
                Retry(key, ex);
            }
            finally
            {
                ControllerRuntimeMetrics.Reconciled(Name, _queue.Time.GetElapsedTime(started));
                _queue.Done(key);
            }
        }
    }

    private void Retry(TKey key, Exception exception)
    {
        var delay = _queue.AddRateLimited(key);
        ControllerRuntimeMetrics.Retried(Name);
        if (exception is KubernetesTransportException or KubernetesApiException { IsConflict: true })
            LogRetry(_logger, Name, key.ToString() ?? "", delay.TotalMilliseconds, exception.Message);
        else
            LogFailed(_logger, exception, Name, key.ToString() ?? "", delay.TotalMilliseconds);
    }

    [LoggerMessage(1210, LogLevel.Information, "{Name} {Key}: again in {DelayMs} ms: {Reason}")]
    private static partial void LogRetry(ILogger logger, string name, string key, double delayMs, string reason);

    [LoggerMessage(1211, LogLevel.Error, "{Name} {Key} failed; again in {DelayMs} ms.")]
    private static partial void LogFailed(ILogger logger, Exception exception, string name, string key, double delayMs);
}

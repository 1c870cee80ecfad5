using Microsoft.Extensions.Logging;

namespace Cpctl.KubeClient.Runtime;

/// <summary>Runs controllers concurrently. One that throws or returns is restarted with back-off; the others keep running.</summary>
/// <param name="failures">Records the controllers' failures. Controllers access it as <see cref="FailureTracker.Current"/>.</param>
public sealed partial class ControllerHost(IEnumerable<IController> controllers, FailureTracker failures, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan MinBackoff = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(30);

    // After a controller has run this long without failing, its restart back-off is reset.
    private static readonly TimeSpan Healthy = TimeSpan.FromMinutes(2);

    // A restarted controller that has run this long no longer counts as failing.
    private static readonly TimeSpan Recovered = TimeSpan.FromSeconds(15);

    private readonly IReadOnlyList<IController> _controllers = [.. controllers];

    /// <summary>Runs all controllers until cancelled, and returns once every one has stopped.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(
            _controllers.Select(controller => Task.Run(() => KeepRunningAsync(controller, cancellationToken), CancellationToken.None))
        );

    private async Task KeepRunningAsync(IController controller, CancellationToken cancellationToken)
    {
        FailureTracker.Current = failures;
        var (activity, restarts) = ($"starting controller {controller.Name}", 0);
        while (!cancellationToken.IsCancellationRequested)
        {
            var started = time.GetTimestamp();
            try
            {
                LogStarted(logger, controller.Name);
                using var recovery = failures.SucceedsAfter(activity, Recovered);
                await controller.RunAsync(cancellationToken);
                if (cancellationToken.IsCancellationRequested)
                    break;

                LogReturned(logger, controller.Name);
                failures.Failed(activity, "it ended although it was not asked to");
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                break;
            }
            catch (Exception ex)
            {
                LogCrashed(logger, ex, controller.Name);
                failures.Failed(activity, ex);
            }

            restarts = time.GetElapsedTime(started) >= Healthy ? 0 : restarts;
            var delay = Backoff.Jitter(Backoff.Delay(restarts++, MinBackoff, MaxBackoff), Random.Shared.NextDouble());

            // Ignore a cancellation here; the loop's condition ends the loop.
            await Task.Delay(delay, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        failures.Succeeded(activity);
        LogStopped(logger, controller.Name);
    }

    [LoggerMessage(1200, LogLevel.Debug, "Controller {Name} started.")]
    private static partial void LogStarted(ILogger logger, string name);

    [LoggerMessage(1201, LogLevel.Warning, "Controller {Name} returned although it was not asked to stop; restarting it.")]
    private static partial void LogReturned(ILogger logger, string name);

    [LoggerMessage(1202, LogLevel.Error, "Controller {Name} crashed; restarting it.")]
    private static partial void LogCrashed(ILogger logger, Exception exception, string name);

    [LoggerMessage(1203, LogLevel.Debug, "Controller {Name} stopped.")]
    private static partial void LogStopped(ILogger logger, string name);
}

namespace Cpctl.DevCluster.Load;

/// <summary>Repeats an action at a fixed rate, never concurrently. A slow iteration delays the next ones.</summary>
internal static class PacedLoop
{
    /// <summary>Returns when cancelled, after the last turn has ended.</summary>
    public static async Task RunAsync(double perSecond, Func<int, Task> turn, TimeProvider time, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1 / perSecond), time);
        for (var number = 0; !cancellationToken.IsCancellationRequested; number++)
        {
            await turn(number);
            try
            {
                await timer.WaitForNextTickAsync(cancellationToken);
            }
            catch (OperationCanceledException)
            {
                return;
            }
        }
    }
}

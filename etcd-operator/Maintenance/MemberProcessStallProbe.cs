using Cpctl.Etcd.Client;

namespace Cpctl.Etcd.Maintenance;

/// <summary>
/// Measures how long an etcd member's process delays requests because it is throttled, swapped out or short of CPU. etcd's own histograms
/// miss that, because a stalled process starts no fsync.
/// </summary>
internal static class MemberProcessStallProbe
{
    private const int Probes = 5;

    /// <summary>The pause before each probe. Without it, etcd would still be on the CPU from the last probe and show no stall.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(150);

    /// <summary>Returns the mean request time minus the fastest request's time, which is taken as the network latency.</summary>
    /// <param name="ask">Sends a request that the member answers from its memory.</param>
    public static async Task<TimeSpan> MeasureAsync(
        Func<CancellationToken, Task> ask,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var (total, fastest) = (TimeSpan.Zero, TimeSpan.MaxValue);
        for (var probe = 0; probe < Probes; probe++)
        {
            await Task.Delay(Pause, time, cancellationToken);
            var first = await TimeAsync();

            // Add only the first request's time after each pause: a second request finds etcd already on the CPU, and shows no stall.
            total += first;
            fastest = new[] { fastest, first, await TimeAsync() }.Min();
        }

        return (total / Probes) - fastest;

        async Task<TimeSpan> TimeAsync()
        {
            var started = time.GetTimestamp();
            try
            {
                await ask(cancellationToken);
            }
            catch (EtcdException)
            {
                // Count a failed request with the time that it took. A member that keeps failing is reported as unhealthy elsewhere.
            }

            return time.GetElapsedTime(started);
        }
    }
}

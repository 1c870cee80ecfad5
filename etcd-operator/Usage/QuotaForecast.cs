namespace Cpctl.Etcd.Usage;

/// <summary>Predicts from a database's recent sizes whether it reaches its quota within a day.</summary>
internal sealed class QuotaForecast
{
    /// <summary>The period over which the minimum size is taken. It spans several compactions, to hide the swings they cause.</summary>
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(15);

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly List<(DateTimeOffset At, long Bytes)> _sizes = [];

    /// <summary>Records the database's current size in use, and updates the forecast.</summary>
    /// <returns>The time until the quota is reached; null if that is more than a day, or if there is no steady growth.</returns>
    public TimeSpan? Next(DateTimeOffset now, long inUse, long quota)
    {
        _sizes.RemoveAll(size => size.At > now || now - size.At >= Window * 3);
        _sizes.Add((now, inUse));
        var room = Math.Max(quota - inUse, 0);

        // Look less far ahead until the samples span a compaction: an early rise may be ordinary history that the next one frees.
        var ahead = now - _sizes[0].At < EtcdUsage.LongestHistory ? EtcdUsage.LongestHistory / 2 : EtcdUsage.LongestHistory;
        return (inUse >= quota / 3 ? Within(ahead, room, Surge(now, inUse)) : null)
            ?? (inUse >= quota / 10 ? Within(TimeSpan.FromDays(1), room, Trend(now)) : null);
    }

    private static TimeSpan? Within(TimeSpan limit, long room, double bytesPerSecond) =>
        bytesPerSecond > 0 && room / bytesPerSecond <= limit.TotalSeconds ? TimeSpan.FromSeconds(room / bytesPerSecond) : null;

    /// <summary>
    /// The short-term growth rate in bytes per second: the smaller of the rates at which each half of the last minute exceeded all earlier
    /// sizes. A single jump, or the rise and fall between compactions, gives no positive rate.
    /// </summary>
    private double Surge(DateTimeOffset now, long inUse)
    {
        var (first, second) = (Highest(Minute), Highest(Minute / 2));
        return Math.Min(second - first, inUse - second) / (Minute / 2).TotalSeconds;

        long Highest(TimeSpan ago) => _sizes.Where((size, index) => index == 0 || now - size.At >= ago).Max(size => size.Bytes);
    }

    /// <summary>
    /// The long-term growth rate in bytes per second: the smaller of the two increases between the minimum sizes of three consecutive
    /// windows. A single jump, as from installing an application, gives no positive rate.
    /// </summary>
    private double Trend(DateTimeOffset now)
    {
        long[] floors = [.. _sizes.GroupBy(size => (int)((now - size.At) / Window)).Select(window => window.Min(size => size.Bytes))];
        return floors is [var first, var second, var third] && now - _sizes[0].At >= (Window * 3) - Minute
            ? Math.Min(second - first, third - second) / Window.TotalSeconds
            : 0;
    }
}

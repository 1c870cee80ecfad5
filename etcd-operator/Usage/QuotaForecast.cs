namespace Cpctl.Etcd.Usage;

/// <summary>Predicts from a database's recent sizes whether it reaches its quota within a day.</summary>
internal sealed class QuotaForecast
{
    /// <summary>A window spans several compactions, so its smallest size is free of their saw-tooth.</summary>
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(15);

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly List<(DateTimeOffset At, long Bytes)> _sizes = [];

    /// <summary>Records the bytes in use.</summary>
    /// <returns>The time until the quota; null if that is more than a day, or the growth is not established.</returns>
    public TimeSpan? Next(DateTimeOffset now, long inUse, long quota)
    {
        _sizes.RemoveAll(size => size.At > now || now - size.At >= Window * 3);
        _sizes.Add((now, inUse));
        var room = Math.Max(quota - inUse, 0);

        // Until compactions have been seen, a rise may be the first tooth, which the next compaction ends.
        var ahead = now - _sizes[0].At < EtcdUsage.LongestHistory ? EtcdUsage.LongestHistory / 2 : EtcdUsage.LongestHistory;
        return (inUse >= quota / 3 ? Within(ahead, room, Surge(now, inUse)) : null)
            ?? (inUse >= quota / 10 ? Within(TimeSpan.FromDays(1), room, Trend(now)) : null);
    }

    private static TimeSpan? Within(TimeSpan limit, long room, double bytesPerSecond) =>
        bytesPerSecond > 0 && room / bytesPerSecond <= limit.TotalSeconds ? TimeSpan.FromSeconds(room / bytesPerSecond) : null;

    /// <summary>The lesser rate at which the last minute's halves rose above all earlier sizes. A saw-tooth or one step has none.</summary>
    private double Surge(DateTimeOffset now, long inUse)
    {
        var (first, second) = (Highest(Minute), Highest(Minute / 2));
        return Math.Min(second - first, inUse - second) / (Minute / 2).TotalSeconds;

        long Highest(TimeSpan ago) => _sizes.Where((size, index) => index == 0 || now - size.At >= ago).Max(size => size.Bytes);
    }

    /// <summary>The lesser of the two rises between three windows' smallest sizes. One step, such as an installation, has none.</summary>
    private double Trend(DateTimeOffset now)
    {
        long[] floors = [.. _sizes.GroupBy(size => (int)((now - size.At) / Window)).Select(window => window.Min(size => size.Bytes))];
        return floors is [var first, var second, var third] && now - _sizes[0].At >= (Window * 3) - Minute
            ? Math.Min(second - first, third - second) / Window.TotalSeconds
            : 0;
    }
}

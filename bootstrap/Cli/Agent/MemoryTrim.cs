namespace Cpctl.Cli.Agent;

/// <summary>
/// Returns memory to the system after a burst of work, until it is disposed. Agent and operator then allocate so little that .NET would
/// collect its old generations only after hours, and it keeps the pages that it has freed.
/// </summary>
internal sealed class MemoryTrim : IDisposable
{
    /// <summary>More than the young generations take at rest, which would only be taken again.</summary>
    private const long WorthReturning = 6 << 20;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    private readonly ITimer _timer;
    private long _afterLastTrim;

    public MemoryTrim(TimeProvider time) => _timer = time.CreateTimer(_ => Look(), state: null, Interval, Interval);

    private static long Committed => GC.GetGCMemoryInfo().TotalCommittedBytes;

    public void Dispose() => _timer.Dispose();

    private void Look()
    {
        if (Committed - _afterLastTrim < WorthReturning)
            return;

        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        _afterLastTrim = Committed;
    }
}

namespace Cpctl.Api.Node;

/// <summary>
/// Returns memory to the system after a burst of work, until it is disposed. Agent and operator then allocate so little that .NET would
/// collect its old generations only after hours, and both it and glibc keep the pages that they have freed.
/// </summary>
public sealed class MemoryTrim : IDisposable
{
    /// <summary>Bytes. More than the young generations take at rest, which would only be taken again.</summary>
    private const long WorthReturning = 6 << 20;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    private readonly ITimer _timer;
    private long _afterLastTrim;

    public MemoryTrim(TimeProvider time) => _timer = time.CreateTimer(_ => Look(), state: null, Interval, Interval);

    public void Dispose() => _timer.Dispose();

    private void Look()
    {
        // The resident set, because the collector's own count lacks glibc's heap.
        if (Environment.WorkingSet - _afterLastTrim < WorthReturning)
            return;

        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        LibC.TrimHeap();
        _afterLastTrim = Environment.WorkingSet;
    }
}

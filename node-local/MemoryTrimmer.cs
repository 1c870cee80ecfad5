namespace Cpctl.NodeLocal;

/// <summary>
/// Periodically returns memory to the system after bursts of work. An idle agent or operator allocates so little that .NET would collect
/// its old generations only after hours, and both .NET and glibc keep the pages that they free.
/// </summary>
public sealed class MemoryTrimmer : IDisposable
{
    /// <summary>
    /// The memory growth in bytes that triggers a trim. It exceeds the GC's idle young generations, because trimming them gains nothing.
    /// </summary>
    private const long WorthReturning = 6 << 20;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    private readonly ITimer _timer;
    private long _afterLastTrim;

    public MemoryTrimmer(TimeProvider time) => _timer = time.CreateTimer(_ => TrimIfGrown(), state: null, Interval, Interval);

    public void Dispose() => _timer.Dispose();

    private void TrimIfGrown()
    {
        // Measure the resident set, because the garbage collector's count omits glibc's heap.
        if (Environment.WorkingSet - _afterLastTrim < WorthReturning)
            return;

        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        LibC.TrimHeap();
        _afterLastTrim = Environment.WorkingSet;
    }
}

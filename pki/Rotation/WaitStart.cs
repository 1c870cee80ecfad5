namespace Cpctl.Pki.Rotation;

/// <summary>Moves the stored start of a wait with each step of the wall clock, so that the wait keeps its length.</summary>
internal sealed class WaitStart(TimeProvider time)
{
    /// <summary>Smaller differences are the clock's drift, and not worth a write of the status.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(5);

    private (long Generation, TimeSpan Elapsed, long At)? _first;

    /// <summary>Returns when the wait began, by the clock as it is now.</summary>
    /// <param name="generation">The generation of the keys, which identifies the rotation and its step.</param>
    /// <param name="stored">The start in the status; null if the wait begins now.</param>
    public DateTimeOffset Of(long generation, DateTimeOffset? stored)
    {
        var now = time.GetUtcNow();
        if (stored is null || _first is not { } first || first.Generation != generation)
            _first = first = (generation, stored < now ? now - stored.Value : TimeSpan.Zero, time.GetTimestamp());

        var start = now - first.Elapsed - time.GetElapsedTime(first.At);
        return stored is { } known && (known - start).Duration() <= Tolerance ? known : start;
    }
}

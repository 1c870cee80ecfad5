namespace Cpctl.StaticPods.Revisions;

/// <summary>
/// Coalesces a burst of edits into one revision. The revision is created after a quiet period, or after a maximum wait if the edits never
/// stop, and a minimum interval separates two revisions. Thread-safe.
/// </summary>
internal sealed class RevisionDebounce(TimeProvider time)
{
    /// <summary>The quiet period before a revision: longer than the gap between a script's edits, but too short to notice.</summary>
    public static readonly TimeSpan Quiet = TimeSpan.FromSeconds(1);

    /// <summary>The longest that edits can delay a revision, measured from the first edit.</summary>
    public static readonly TimeSpan Longest = TimeSpan.FromSeconds(3);

    /// <summary>The minimum time between revisions, so that five seconds of edits yield at most three revisions.</summary>
    public static readonly TimeSpan Distance = TimeSpan.FromSeconds(2.5);

    private readonly Lock _gate = new();
    private long? _first;
    private long? _taken;
    private long _last;

    public void Edited()
    {
        lock (_gate)
        {
            _last = time.GetTimestamp();
            _first ??= _last;
        }
    }

    /// <summary>
    /// Returns how much longer to wait for further edits before creating a revision. Zero means that the revision may be created now, and
    /// the next edit starts a new wait.
    /// </summary>
    public TimeSpan Take()
    {
        lock (_gate)
        {
            if (_first is not { } begin)
                return TimeSpan.Zero;

            var settled = Min(Quiet - time.GetElapsedTime(_last), Longest - time.GetElapsedTime(begin));
            var distant = _taken is { } before ? Distance - time.GetElapsedTime(before) : TimeSpan.Zero;
            if (settled > TimeSpan.Zero || distant > TimeSpan.Zero)
                return settled > distant ? settled : distant;

            _first = null;
            _taken = time.GetTimestamp();
            return TimeSpan.Zero;
        }
    }

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;
}

namespace Cpctl.Cluster.HealthChecks;

/// <summary>
/// Measures how long findings (faults that health checks observe) last, by this process's monotonic clock. One thread observes; any thread
/// may read.
/// </summary>
internal sealed class HealthFindingDurationTracker(TimeProvider time)
{
    /// <summary>The longest gap between two health checks across which a fault counts as continuous.</summary>
    private static readonly TimeSpan MaxGap = TimeSpan.FromSeconds(30);

    private Dictionary<string, long> _since = new(StringComparer.Ordinal);
    private long? _observed;
    private volatile IReadOnlyList<TimedFinding>? _lasting;

    /// <summary>The faults that have lasted long enough to be reported; null before the first health check.</summary>
    public IReadOnlyList<TimedFinding>? Lasting => _lasting;

    /// <param name="findings">Everything that is wrong now.</param>
    /// <param name="reported">The published status text. A newly elected operator reports the faults in it without a new wait.</param>
    /// <returns>Whether <see cref="Lasting"/> has changed.</returns>
    public bool Observe(IEnumerable<TimedFinding> findings, string reported)
    {
        var now = time.GetTimestamp();
        if (_observed is { } last && time.GetElapsedTime(last, now) > MaxGap)
            Interrupt();

        var before = _lasting;
        var known = (before ?? []).Select(finding => finding.Key).ToHashSet(StringComparer.Ordinal);
        var current = findings.DistinctBy(finding => finding.Key, StringComparer.Ordinal).ToList();
        _since = current.ToDictionary(
            finding => finding.Key,
            finding => _since.GetValueOrDefault(finding.Key, now),
            StringComparer.Ordinal
        );
        _observed = now;
        TimedFinding[] lasting =
        [
            .. current.Where(timed =>
                known.Contains(timed.Key)
                || time.GetElapsedTime(_since[timed.Key], now) >= timed.ReportAfter
                || reported.Contains(timed.Finding.What, StringComparison.Ordinal)
            ),
        ];
        _lasting = lasting;
        return before is null || !before.SequenceEqual(lasting);
    }

    /// <summary>
    /// Restarts the timers of all faults after the health checks could not run. Faults that are already reported stay reported until the
    /// checks run again.
    /// </summary>
    public void Interrupt() => _since.Clear();
}

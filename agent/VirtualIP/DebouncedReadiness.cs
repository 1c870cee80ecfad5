namespace Cpctl.Agent.VirtualIP;

/// <summary>
/// Debounces the API server's readiness for the virtual IP. Moving the address breaks every connection to it, so one failed probe must not
/// move it, and a recovered server must stay ready for a while before it counts as ready. This type does no I/O.
/// </summary>
/// <param name="IsReady">The debounced state; null until the first probe, which counts at once so a new agent keeps the address.</param>
/// <param name="Contradictions">The number of consecutive probes whose result differs from IsReady.</param>
/// <param name="ContradictedFor">The time that those probes span.</param>
internal readonly record struct DebouncedReadiness(bool? IsReady, int Contradictions = 0, TimeSpan ContradictedFor = default)
{
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(1);

    /// <param name="answer">The result of the latest probe.</param>
    /// <param name="elapsed">The time since the previous probe.</param>
    public DebouncedReadiness After(bool answer, TimeSpan elapsed) =>
        IsReady is null || answer == IsReady || (Contradictions > 0 && ContradictedFor + elapsed >= Delay)
            ? new DebouncedReadiness(answer)
            : new DebouncedReadiness(IsReady, Contradictions + 1, ContradictedFor + elapsed);
}

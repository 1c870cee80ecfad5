namespace Cpctl.StaticPods.Agent.VirtualIP;

/// <summary>
/// Whether the node's API server is good enough for the virtual address. Moving it ends every connection to it: one late answer is no
/// reason, and a server that has just returned waits. Pure.
/// </summary>
/// <param name="IsReady">Null before the first answer, which counts at once: an agent that was replaced goes on with the address.</param>
/// <param name="Contradictions">How many answers in a row said the opposite.</param>
/// <param name="ContradictedFor">How long these took together.</param>
internal readonly record struct DebouncedReadiness(bool? IsReady, int Contradictions = 0, TimeSpan ContradictedFor = default)
{
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(1);

    /// <param name="answer">The next one.</param>
    /// <param name="elapsed">Since the answer before it.</param>
    public DebouncedReadiness After(bool answer, TimeSpan elapsed) =>
        IsReady is null || answer == IsReady || (Contradictions > 0 && ContradictedFor + elapsed >= Delay)
            ? new DebouncedReadiness(answer)
            : new DebouncedReadiness(IsReady, Contradictions + 1, ContradictedFor + elapsed);
}

namespace Cpctl.Agent.Planning;

/// <summary>
/// Distinguishes a crash-looping component, which will never become healthy, from a slow one, which must get its full timeout.
/// </summary>
internal static class CrashLoopDetector
{
    /// <summary>The number of consecutive exits with the same code that count as a crash loop. Two could be chance.</summary>
    internal const int Ends = 3;

    /// <summary>
    /// How long a component must keep crashing, from its first start to its last exit, to count as crash-looping. The delay is there so
    /// that dependencies can come up. The kubelet waits 10 and 20 s between three starts.
    /// </summary>
    internal static readonly TimeSpan Span = TimeSpan.FromSeconds(30);

    /// <summary>A container that runs for longer than this is assumed to make progress.</summary>
    internal static readonly TimeSpan LongRun = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The exit codes of SIGKILL and SIGTERM, which have external causes: a probe during a slow start, the memory limit, or a user.
    /// </summary>
    private static readonly int[] FromOutside = [137, 143];

    /// <param name="ends">The exits of one pod of one revision, oldest first.</param>
    /// <returns>A clause that describes the crash loop; null if there is none.</returns>
    public static string? Of(IReadOnlyList<ContainerTermination> ends)
    {
        if (ends.Count < Ends)
            return null;

        var last = ends.Skip(ends.Count - Ends).ToList();
        var span = last[^1].EndedAt - last[0].StartedAt;
        return
            last.TrueForAll(end => end.ExitCode == last[0].ExitCode && end.Ran < LongRun)
            && !FromOutside.Contains(last[0].ExitCode)
            && span >= Span
            ? $"it exited {Ends} times in {span.TotalSeconds:0} s, each time with code {last[0].ExitCode}"
            : null;
    }
}

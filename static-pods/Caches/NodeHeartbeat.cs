namespace Cpctl.StaticPods.Caches;

/// <summary>
/// A node's last heartbeat. The node's clock may be wrong by hours, so the heartbeat's timestamp is trusted only while that clock agrees
/// with the clock of the process that receives it. Pure.
/// </summary>
/// <param name="SentAt">The timestamp that the node's agent wrote.</param>
/// <param name="ReceivedAt">The time of the heartbeat by the receiver's clock.</param>
/// <param name="Offset">
/// How far the node's clock is ahead of the receiver's, negative when behind; null while they agree or it is unknown.
/// </param>
internal sealed record NodeHeartbeat(DateTimeOffset SentAt, DateTimeOffset ReceivedAt, TimeSpan? Offset)
{
    /// <summary>
    /// The largest offset of a node's clock that is not reported as clock skew. It is longer than a heartbeat takes to arrive, even over a
    /// new connection, and shorter than any timeout for missing heartbeats.
    /// </summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The time that a heartbeat may take to arrive. If its timestamp differs more from the arrival time, the arrival time is used, so that
    /// a node with a slow clock does not look overdue.
    /// </summary>
    private static readonly TimeSpan Transit = TimeSpan.FromSeconds(5);

    /// <param name="before">The previous heartbeat; null if there is none, in which case the age of this one is unknown.</param>
    /// <param name="told">The timestamp in the heartbeat just received.</param>
    /// <param name="now">The current time by the receiver's clock.</param>
    public static NodeHeartbeat Next(NodeHeartbeat? before, DateTimeOffset told, DateTimeOffset now)
    {
        if (before is not { } last)
            return new NodeHeartbeat(told, told - now > Tolerance ? now : told, null);
        if (last.SentAt == told)
            return last;
        var offset = told - now;
        return new NodeHeartbeat(told, offset.Duration() <= Transit ? told : now, offset.Duration() <= Tolerance ? null : offset);
    }
}

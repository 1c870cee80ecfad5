namespace Cpctl.Agent.Endpoint;

/// <summary>
/// The health of one API server. A single failed probe excludes it from new connections, which is cheap because other servers take them;
/// established connections stay for a while. It is included again once it has been ready for a few seconds.
/// </summary>
internal sealed record ApiServerHealth
{
    /// <summary>
    /// How long an excluded API server must be ready before it gets connections again. One that has just started may crash again.
    /// </summary>
    internal static readonly TimeSpan ReadyBeforeReturn = TimeSpan.FromSeconds(3);

    /// <summary>
    /// After this time connections to an excluded server are closed, so that clients reconnect to another. Kubelets have 40 s to renew
    /// their leases.
    /// </summary>
    internal static readonly TimeSpan LostAfter = TimeSpan.FromSeconds(5);

    /// <summary>The probe interval for an API server that this node has no connections to. It is long because every node probes.</summary>
    internal static readonly TimeSpan IdleProbeInterval = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The initial health of an API server that has not been probed yet. Such a server receives connections until a connection fails.
    /// </summary>
    public static ApiServerHealth Unknown { get; } = new();

    public bool IsInRotation => OutSince is null;

    private TimeSpan? OutSince { get; init; }

    private TimeSpan? ReadySince { get; init; }

    private TimeSpan? AskedAt { get; init; }

    /// <param name="isReady">The probe's result; also false after a timeout or a failed connection.</param>
    /// <param name="now">Monotonic time.</param>
    public ApiServerHealth After(bool isReady, TimeSpan now)
    {
        if (!isReady)
            return new ApiServerHealth { OutSince = OutSince ?? now, AskedAt = now };

        var readySince = ReadySince ?? now;
        return IsInRotation || now - readySince >= ReadyBeforeReturn
            ? new ApiServerHealth { AskedAt = now }
            : this with
            {
                ReadySince = readySince,
                AskedAt = now,
            };
    }

    /// <summary>Whether this API server's next health probe is due.</summary>
    public bool IsDue(bool isUsed, TimeSpan now) => isUsed || !IsInRotation || AskedAt is not { } at || now - at >= IdleProbeInterval;

    /// <summary>
    /// Whether the server has been excluded for so long that its connections should be closed. False while it is recovering.
    /// </summary>
    public bool IsLost(TimeSpan now) => ReadySince is null && OutSince is { } since && now - since >= LostAfter;
}

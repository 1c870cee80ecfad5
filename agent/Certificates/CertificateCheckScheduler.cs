using Cpctl.Api.Contract.Resources;

namespace Cpctl.Agent.Certificates;

/// <summary>
/// Schedules certificate checks: every minute, and at once when a certificate becomes due or a renewal is requested. A check that failed,
/// or that found a server with an outdated certificate, is repeated after ten seconds.
/// </summary>
internal sealed class CertificateCheckScheduler(TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);

    private DateTimeOffset? _looked;
    private long _timestamp;
    private string? _lastAsked;

    public bool HasFailed { get; set; }

    /// <summary>
    /// Whether the node's certificates are due to be checked for renewal. If so, the current time is recorded as that of the last check.
    /// </summary>
    /// <param name="known">The certificates found by the last check.</param>
    /// <param name="asked">The id of the pending renewal request; null for none.</param>
    public bool TryBeginCheck(IReadOnlyList<CertificateStatus> known, string? asked)
    {
        var now = time.GetUtcNow();
        var isTime =
            _looked is not { } last
            || time.GetElapsedTime(_timestamp) >= (HasFailed || known.Any(one => one.Served == false) ? RetryInterval : Interval)
            || (asked is not null && asked != _lastAsked)
            || known.Any(certificate => certificate.RenewAt > last && certificate.RenewAt <= now);
        if (isTime)
            (_looked, _timestamp, _lastAsked) = (now, time.GetTimestamp(), asked);

        return isTime;
    }
}

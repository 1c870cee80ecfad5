using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Cli.Services;

/// <summary>
/// The latest time at which an operator renewed the ControlPlane's status or its leader Lease, which shows that it is alive.
/// </summary>
/// <param name="Subject">What the operator renews, for messages.</param>
/// <param name="At">The renewal time by the operator's clock; null when there has been no renewal.</param>
/// <param name="By">The operator's node.</param>
internal sealed record OperatorHeartbeat(string Subject, DateTimeOffset? At, string? By)
{
    /// <summary>The operator counts as alive while its last status update is younger than this, by the local clock.</summary>
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(17);

    public string Text =>
        At is { } at
            ? $"{Subject} was last renewed at {ReadableTime.Seconds(at)} by the operator on {By}"
            : $"{Subject} has no renewal time";

    public static OperatorHeartbeat OfStatus(ControlPlane controlPlane) =>
        new("the status", controlPlane.Status?.RenewedAt, controlPlane.Status?.RenewedBy);

    /// <summary>
    /// Reads the last renewal of the operators' Lease. Its holderIdentity is NODE_SUFFIX, or empty if the Lease was released.
    /// </summary>
    public static OperatorHeartbeat OfLease(LeaseSpec? lease) =>
        lease is { HolderIdentity: { Length: > 0 } holder }
            ? new("the operators' lease", lease.RenewTime, holder.Split('_')[0])
            : new("the operators' lease", null, null);

    public bool IsFresh(DateTimeOffset now) => At is { } at && (now - at).Duration() < Fresh;
}

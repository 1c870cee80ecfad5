namespace Cpctl.Agent.Undoing;

/// <summary>
/// Decides whether the revision just applied to this node breaks the operators' leader election, by timing how long their Lease is stale.
/// Counts only time during which the API works, because an API that is down or rejects writes is not the revision's fault.
/// </summary>
/// <param name="timeout">How long the cluster may lack a leading operator before this node reverts the revision. It differs by node, so
/// that nodes revert one at a time: the operator on the first reverted node can then become leader.</param>
internal sealed class LeaderElectionFailureDetector(TimeSpan timeout)
{
    /// <summary>
    /// The time after a commit during which renewals of the operators' lease prove nothing, because an operator keeps using the replaced
    /// API server while that drains.
    /// </summary>
    public static readonly TimeSpan Draining = TimeSpan.FromMinutes(2);

    private TimeSpan _counted;
    private TimeSpan _silent;

    /// <param name="since">The time since the last observation.</param>
    public LeaderElectionHealth Observe(OperatorLeaseObservation sign, TimeSpan since)
    {
        if (sign == OperatorLeaseObservation.Unknown)
            return LeaderElectionHealth.Open;

        _counted += since;
        _silent = sign == OperatorLeaseObservation.Renewed ? TimeSpan.Zero : _silent + since;
        return sign == OperatorLeaseObservation.Renewed && _counted >= Draining ? LeaderElectionHealth.Leads
            : _silent >= timeout ? LeaderElectionHealth.NobodyLeads
            : LeaderElectionHealth.Open;
    }
}

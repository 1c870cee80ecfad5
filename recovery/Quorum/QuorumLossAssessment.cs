using Cpctl.Etcd.Database;

namespace Cpctl.Recovery.Quorum;

/// <summary>What is known of a cluster before its quorum is recovered.</summary>
/// <param name="Voters">The voters of the most recently committed member list that is known.</param>
/// <param name="Serving">Evidence that a majority serves; null if there is none.</param>
/// <param name="Log">The end of this node's WAL.</param>
internal sealed record QuorumLossAssessment(IReadOnlyList<VoterObservation> Voters, string? Serving, WalTail Log)
{
    /// <summary>
    /// Addresses that accept connections but are not in etcd's member list. They count as live voters: the list may be stale.
    /// </summary>
    public IReadOnlyList<string> UnknownHosts { get; init; } = [];

    public IReadOnlyList<string> Absent =>
        [.. Voters.Where(voter => !voter.IsPresent).Select(voter => voter.Name).Order(StringComparer.Ordinal)];

    /// <summary>
    /// The names of the etcd voters that may still run, including this node, and the addresses of unknown hosts that may be voters.
    /// </summary>
    public IReadOnlyList<string> Present => [.. Voters.Where(voter => voter.IsPresent).Select(voter => voter.Name), .. UnknownHosts];

    /// <summary>The other etcd voters that may still run, whether or not they can be queried.</summary>
    public IReadOnlyList<VoterObservation> OtherSurvivors => [.. Voters.Where(voter => voter is { IsThisNode: false, IsPresent: true })];

    public IReadOnlyList<VoterObservation> Others => [.. Voters.Where(voter => !voter.IsThisNode)];

    public int Majority => (Voters.Count / 2) + 1;

    /// <summary>
    /// Another surviving etcd voter whose Raft log is ahead of this node's; null if none is known. Logs compare as in a Raft election
    /// (section 5.4.1 of the paper): by term, then by index. Other members do not report their last log entry, so their current term and
    /// commit index stand in for it. A commit index never exceeds the log's last index.
    /// </summary>
    public VoterObservation? Newer =>
        OtherSurvivors
            .Where(voter =>
                voter is { Term: { } term, Committed: { } committed } && (term, committed).CompareTo((Log.LastTerm, Log.LastIndex)) > 0
            )
            .MaxBy(voter => (voter.Term, voter.Committed));
}

/// <summary>A voter of the cluster that lost its quorum, as seen from the node that is to recover it.</summary>
/// <param name="IsThisNode">Whether this voter is the local node, even if its etcd is not running.</param>
/// <param name="Answers">Whether its etcd responds.</param>
/// <param name="Committed">Its commit index; null if it does not respond.</param>
/// <param name="Revision">Its key-value revision; null if it does not respond.</param>
internal sealed record VoterObservation(string Name, bool IsThisNode, bool Answers, ulong? Committed = null, long? Revision = null)
{
    /// <summary>The voter's current Raft term; null if it does not respond.</summary>
    public ulong? Term { get; init; }

    /// <summary>
    /// Why the member can't be queried although one of its ports accepts connections, so it may still serve others. Null if it responds or
    /// is unreachable.
    /// </summary>
    public string? QueryProblem { get; init; }

    public IReadOnlyList<string> ClientUrls { get; init; } = [];

    public IReadOnlyList<string> PeerUrls { get; init; } = [];

    /// <summary>Whether the etcd voter may still be alive: it is this node, it responds, or one of its ports accepts connections.</summary>
    public bool IsPresent => IsThisNode || Answers || QueryProblem is not null;
}

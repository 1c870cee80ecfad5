using Cpctl.Etcd.Database;

namespace Cpctl.Recovery.Quorum;

/// <summary>What is known of a cluster before its quorum is recovered.</summary>
/// <param name="Voters">As the list has them that was committed last of all that are known.</param>
/// <param name="Serving">How it is known that a majority serves; null when it is not.</param>
/// <param name="Log">How far this node's own data goes.</param>
internal sealed record QuorumSituation(IReadOnlyList<VoterObservation> Voters, string? Serving, LogTail Log)
{
    /// <summary>
    /// Addresses of nodes that the list does not have and that take connections: the list may be old, so they count as voters that are
    /// there.
    /// </summary>
    public IReadOnlyList<string> Strangers { get; init; } = [];

    public IReadOnlyList<string> Absent =>
        [.. Voters.Where(voter => !voter.IsThere).Select(voter => voter.Name).Order(StringComparer.Ordinal)];

    /// <summary>Everybody who is there, this node included.</summary>
    public IReadOnlyList<string> There => [.. Voters.Where(voter => voter.IsThere).Select(voter => voter.Name), .. Strangers];

    /// <summary>Other voters whose data is there, whether or not they can be asked about it.</summary>
    public IReadOnlyList<VoterObservation> OtherSurvivors => [.. Voters.Where(voter => voter is { IsThisNode: false, IsThere: true })];

    public IReadOnlyList<VoterObservation> Others => [.. Voters.Where(voter => !voter.IsThisNode)];

    public int Majority => (Voters.Count / 2) + 1;

    /// <summary>
    /// Known to be there with data that this node's may lack; null when this node's is the newest that can be had. Compared as raft does
    /// when it votes (section 5.4.1 of its paper): the higher term has the newer log, however far a lower one goes. Of others only the
    /// present term and what they know as committed can be asked, which is never more than they have.
    /// </summary>
    public VoterObservation? Newer =>
        OtherSurvivors
            .Where(voter =>
                voter is { Term: { } term, Committed: { } committed } && (term, committed).CompareTo((Log.LastTerm, Log.LastIndex)) > 0
            )
            .MaxBy(voter => (voter.Term, voter.Committed));
}

/// <summary>A voter of the cluster that lost its quorum, as seen from the node that is to recover it.</summary>
/// <param name="Name">Its node.</param>
/// <param name="IsThisNode">The data is here, whether or not its etcd runs.</param>
/// <param name="Answers">Its etcd answers.</param>
/// <param name="Committed">Up to which entry it knows that a majority has them; null when it does not answer.</param>
/// <param name="Revision">Of its keys; null when it does not answer.</param>
internal sealed record VoterObservation(string Name, bool IsThisNode, bool Answers, ulong? Committed = null, long? Revision = null)
{
    /// <summary>raft's term, as it knows it; null when it does not answer.</summary>
    public ulong? Term { get; init; }

    /// <summary>
    /// Why it can't be asked although a port of it takes connections: it may serve others. Null when it answers, or nothing does.
    /// </summary>
    public string? Unasked { get; init; }

    /// <summary>Where it is asked, https://host:port.</summary>
    public IReadOnlyList<string> ClientUrls { get; init; } = [];

    /// <summary>Where other members reach it, https://host:port.</summary>
    public IReadOnlyList<string> PeerUrls { get; init; } = [];

    /// <summary>It may take part in a quorum, or its data can be had.</summary>
    public bool IsThere => IsThisNode || Answers || Unasked is not null;
}

using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Observation;

namespace Cpctl.Recovery.Quorum;

/// <summary>What this node found in its etcd data and at the other members' addresses; the input for a quorum recovery. Pure.</summary>
/// <param name="Own">The member and cluster ids of the node's data.</param>
/// <param name="Log">The end of the node's WAL.</param>
/// <param name="Stored">The member list in the node's database; null if it can't be read.</param>
/// <param name="Observations">The result of probing each member's address, including this node's.</param>
internal sealed record QuorumObservations(
    WalMetadata Own,
    WalTail Log,
    IReadOnlyList<EtcdMemberListEntry>? Stored,
    IReadOnlyList<EndpointObservation> Observations
)
{
    /// <summary>This node's addresses. They are excluded from the unknown hosts that might be running an etcd member.</summary>
    public IReadOnlyCollection<string> OwnHosts { get; init; } = [];

    /// <summary>
    /// Evidence, apart from etcd's members, that the cluster still serves: its API endpoint responds, or a restored or recovered cluster
    /// has replaced it. Null if there is none.
    /// </summary>
    public string? Serving { get; init; }

    /// <exception cref="InvalidDataException">No member list is available.</exception>
    public QuorumLossAssessment ToSituation()
    {
        var members = NewestList() ?? throw new InvalidDataException("its database has no member list, and no other member answers");
        var serving = Serving
            ?? (Ours.Any(observation => observation.ServesQuorumReads) ? "etcd's members serve reads through a majority" : null);
        return new QuorumLossAssessment([.. members.Where(member => !member.IsLearner).Select(Voter)], serving, Log)
        {
            UnknownHosts = StrangersTo(members),
        };
    }

    private IEnumerable<EndpointObservation> Ours => Observations.Where(observation => observation.Status?.ClusterId == Own.ClusterId);

    /// <summary>
    /// The newest known etcd member list: that of the member with the highest commit index, because membership changes are Raft log
    /// entries.
    /// </summary>
    private IReadOnlyList<EtcdMemberListEntry>? NewestList()
    {
        var told = Ours.Where(observation => observation.Members is not null).MaxBy(observation => observation.Status!.RaftIndex);
        return Stored is not null && (told is null || Log.RecordedCommit > told.Status!.RaftIndex) ? Stored : told?.Members!.Members;
    }

    private VoterObservation Voter(EtcdMemberListEntry member)
    {
        var at = Observations
            .Where(observation =>
                member.ClientUrls.Contains(observation.Url, StringComparer.OrdinalIgnoreCase) || member.HasPeerUrl(observation.Url)
            )
            .ToList();
        var status = Ours.FirstOrDefault(observation => observation.Status!.MemberId == member.Id)?.Status;

        // Find why a member whose port is open can't be queried. If a different member answers at its address, the member counts as gone.
        var unasked =
            status is null && at.All(observation => observation.Status is null)
                ? at.OrderBy(observation => member.HasPeerUrl(observation.Url)).FirstOrDefault(observation => observation.Connects)?.Problem
                : null;
        return new VoterObservation(member.Display, member.Id == Own.MemberId, status is not null, status?.RaftIndex, status?.Revision)
        {
            Term = status?.RaftTerm,
            QueryProblem = unasked,
            ClientUrls = member.ClientUrls,
            PeerUrls = member.PeerUrls,
        };
    }

    private IReadOnlyList<string> StrangersTo(IReadOnlyList<EtcdMemberListEntry> members) =>
        [
            .. Observations
                .Where(observation =>
                    observation.Connects
                    && (observation.Status is null || observation.Status.ClusterId == Own.ClusterId)
                    && !OwnHosts.Contains(observation.Host, StringComparer.OrdinalIgnoreCase)
                )
                .Where(observation =>
                    !members.Any(member =>
                        member.ClientUrls.Contains(observation.Url, StringComparer.OrdinalIgnoreCase) || member.HasPeerUrl(observation.Url)
                    )
                )
                .Where(observation =>
                    Ours.All(other => other.Url != observation.Url || members.All(member => member.Id != other.Status!.MemberId))
                )
                .GroupBy(observation => observation.Host, StringComparer.OrdinalIgnoreCase)
                .Where(host =>
                    !Observations.Any(observation =>
                        observation.Host == host.Key && observation.Status is { } status && status.ClusterId != Own.ClusterId
                    )
                )
                .Select(host => new Uri(host.First().Url).Authority)
                .Order(StringComparer.Ordinal),
        ];
}

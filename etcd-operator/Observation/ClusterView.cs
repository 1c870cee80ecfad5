using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;

namespace Cpctl.Etcd.Observation;

/// <summary>One observation of an etcd cluster, queried from its members. All decisions about etcd are computed from it.</summary>
public sealed record ClusterView
{
    /// <summary>Creates the empty view for an observation in which no member answered.</summary>
    public static ClusterView Unknown(string problem) => new() { Problem = problem };

    /// <summary>etcd's cluster id; 0 when no member answered.</summary>
    public ulong ClusterId { get; init; }

    /// <summary>
    /// Whether a quorum confirmed the member list. If not, the list is one member's local state, or empty: use it only for display.
    /// </summary>
    public bool IsLinearizable { get; init; }

    public IReadOnlyList<ObservedMember> Members { get; init; } = [];

    public IReadOnlyList<EtcdAlarm> Alarms { get; init; } = [];

    /// <summary>Why no quorum confirmed the member list; null if one did.</summary>
    public string? Problem { get; init; }

    /// <summary>
    /// Names of members whose content differs from the majority's, or of all when there is no majority. Comes from the operator's latest
    /// comparison, not from this observation. See <see cref="WithPublishedStatus"/>.
    /// </summary>
    public IReadOnlyList<string> Differing { get; init; } = [];

    /// <summary>Descriptions of manual changes to etcd that cpctl does not support; see <c>ManualEtcdChangesRule</c>.</summary>
    public IReadOnlyList<string> SetByHand { get; init; } = [];

    /// <summary>Whether the last comparison found a voter whose data differs from that of the others.</summary>
    public bool ContentDiffers => Voters.Any(IsDiffering);

    /// <summary>Whether the members' data differs and no majority agrees, so that the correct data is unknown.</summary>
    public bool HasNoMajority => ContentDiffers && Voters.Count(voter => !IsDiffering(voter)) < Quorum;

    public IEnumerable<ObservedMember> Voters => Members.Where(m => m.IsVoter);

    public IEnumerable<ObservedMember> Learners => Members.Where(m => m.IsLearner);

    /// <summary>The client URLs of the members that have started, the healthy ones first.</summary>
    public IReadOnlyCollection<string> ClientUrls =>
        [.. Members.OrderByDescending(m => m.IsHealthy).Select(m => m.Info.ClientUrl).OfType<string>()];

    public int HealthyVoters => Voters.Count(m => m.IsHealthy);

    /// <summary>The number of voters that etcd needs to commit a write.</summary>
    public int Quorum => QuorumOf(Voters.Count());

    public bool EveryVoterIsHealthy => Voters.Any() && Voters.All(m => m.IsHealthy);

    /// <summary>
    /// etcd's current leader, according to the healthy voter with the highest raft term. Null during an election, or if the leader did not
    /// answer.
    /// </summary>
    public ObservedMember? Leader
    {
        get
        {
            var named = Voters
                .Where(m => m.IsHealthy && m.Status!.Leader != 0)
                .OrderByDescending(m => m.Status!.RaftTerm)
                .Select(m => m.Status!.Leader)
                .FirstOrDefault();
            return Members.FirstOrDefault(m => m.Id == named && m.Status is not null);
        }
    }

    /// <summary>The target of an enabled downgrade, as members of 3.6 or later report it; null when none is enabled.</summary>
    public ReleaseVersion? DowngradeTo =>
        Voters
            .Where(voter => voter is { IsHealthy: true, Status.Storage: not null })
            .MaxBy(voter => voter.Status!.RaftAppliedIndex)
            ?.Status!.Storage!.DowngradeTo;

    /// <summary>Whether no member reports a storage version newer than the release. Members before 3.6 report none.</summary>
    public bool IsReadableBy(ReleaseVersion release) => !Members.Any(m => m.Status?.Storage?.Version.IsNewerMinorThan(release) == true);

    /// <summary>Returns this view with the findings that the operator published in the ControlPlane's status.</summary>
    public ClusterView WithPublishedStatus(EtcdClusterStatus? published) =>
        this with
        {
            Differing = published?.Comparison?.Differing ?? [],
            SetByHand = published?.SetByHand ?? [],
        };

    /// <summary>Whether the last comparison of the members' data listed this member in <see cref="Differing"/>.</summary>
    public bool IsDiffering(ObservedMember member) => Differing.Contains(member.Info.Display, StringComparer.Ordinal);

    public static int QuorumOf(int voters) => (voters / 2) + 1;

    public ObservedMember? Find(ulong memberId) => Members.FirstOrDefault(m => m.Id == memberId);

    public ObservedMember? FindByPeerUrl(string peerUrl) => Members.FirstOrDefault(m => m.Info.HasPeerUrl(peerUrl));

    /// <summary>
    /// Picks etcd's next leader when <paramref name="memberId"/> steps down: the healthy voter with the newest data that is not in
    /// <paramref name="notThese"/>.
    /// </summary>
    public ObservedMember? SuccessorOf(ulong memberId, params ReadOnlySpan<ulong> notThese)
    {
        ObservedMember? best = null;
        foreach (var candidate in Voters)
        {
            var usable = candidate.IsHealthy && candidate.Id != memberId && !notThese.Contains(candidate.Id);
            if (usable && (best is null || candidate.Status!.RaftAppliedIndex > best.Status!.RaftAppliedIndex))
                best = candidate;
        }

        return best;
    }
}

/// <summary>An entry of etcd's member list, with the status that the member itself reported, if it answered.</summary>
/// <param name="Info">Its row in the member list.</param>
/// <param name="Status">The status that the member reported; null when it did not answer.</param>
/// <param name="ServesQuorumReads">A linearizable read through it succeeded: always false for a learner.</param>
/// <param name="Problem">Why it counts as unhealthy; null when healthy.</param>
public sealed record ObservedMember(EtcdMemberListEntry Info, MemberStatus? Status, bool ServesQuorumReads, string? Problem)
{
    public ulong Id => Info.Id;

    /// <summary>
    /// Whether the member is running but rejects requests, so its state is unknown. With authentication enabled, etcd 3.5 rejects even the
    /// status request.
    /// </summary>
    public bool IsRefusing { get; init; }

    /// <summary>Whether the etcd member does not answer at all.</summary>
    public bool IsDown => Status is null && !IsRefusing;

    public bool IsLearner => Info.IsLearner;

    public bool IsVoter => !Info.IsLearner;

    public bool IsHealthy => Problem is null && Status is not null && (IsLearner || ServesQuorumReads);

    /// <summary>Entries that <paramref name="leader"/> has committed and this member has not applied; null when unknown.</summary>
    public ulong? LagBehind(ObservedMember? leader) =>
        (Status, leader?.Status) switch
        {
            ({ } mine, { } theirs) => theirs.RaftIndex > mine.RaftAppliedIndex ? theirs.RaftIndex - mine.RaftAppliedIndex : 0,
            _ => null,
        };
}

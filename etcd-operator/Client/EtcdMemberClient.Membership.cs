using Etcdserverpb;

namespace Cpctl.Etcd.Client;

public sealed partial class EtcdMemberClient
{
    /// <summary>
    /// Lists the members linearizably. etcd 3.4 ignores the request's Linearizable field and answers from local state. So this method
    /// always does a linearizable read first, after which the member has applied every change committed before the call.
    /// </summary>
    public async Task<MemberList> MembersAsync(CancellationToken cancellationToken)
    {
        await ProbeAsync(cancellationToken);
        var answer = await CallAsync(
            o => _cluster.MemberListAsync(new MemberListRequest { Linearizable = true }, o),
            _timeouts.Read,
            cancellationToken
        );
        return ToList(Required(answer.Header), answer.Members);
    }

    /// <summary>Lists the members from this member's local state. Use it for display without a quorum, never for a decision.</summary>
    public async Task<MemberList> RememberedMembersAsync(CancellationToken cancellationToken)
    {
        var answer = await CallAsync(
            o => _cluster.MemberListAsync(new MemberListRequest { Linearizable = false }, o),
            _timeouts.Read,
            cancellationToken
        );
        return ToList(Required(answer.Header), answer.Members);
    }

    /// <summary>
    /// Adds a member without a vote. etcd refuses it unless every voter has been connected for 5 s ("unhealthy cluster") and no other
    /// learner exists.
    /// </summary>
    public async Task<EtcdMemberListEntry> AddLearnerAsync(string peerUrl, CancellationToken cancellationToken)
    {
        var request = new MemberAddRequest { IsLearner = true };
        request.PeerURLs.Add(peerUrl);
        var answer = await CallAsync(o => _cluster.MemberAddAsync(request, o), _timeouts.Change, cancellationToken);
        return ToInfo(Required(answer.Member));
    }

    /// <summary>Promotes a learner. etcd accepts one that has 90 % of the leader's raft log, so it may still lag far behind.</summary>
    public async Task PromoteAsync(ulong memberId, CancellationToken cancellationToken) =>
        await CallAsync(
            o => _cluster.MemberPromoteAsync(new MemberPromoteRequest { ID = memberId }, o),
            _timeouts.Change,
            cancellationToken
        );

    /// <summary>Removes a member permanently: its id is never reused and its process exits by itself.</summary>
    public async Task RemoveAsync(ulong memberId, CancellationToken cancellationToken) =>
        await CallAsync(o => _cluster.MemberRemoveAsync(new MemberRemoveRequest { ID = memberId }, o), _timeouts.Change, cancellationToken);

    /// <summary>
    /// Changes a voter's peer URL. Rejects a learner, because etcd before 3.5.31 and 3.6.12 silently promotes an updated learner.
    /// </summary>
    public async Task UpdatePeerAsync(ulong memberId, string peerUrl, CancellationToken cancellationToken)
    {
        var members = await MembersAsync(cancellationToken);
        if (members.Members.FirstOrDefault(m => m.Id == memberId) is { IsLearner: true } learner)
        {
            throw new EtcdException(
                EtcdFailureKind.Refused,
                Endpoint,
                $"{learner.Display} is a learner: its peer URL cannot be changed safely"
            );
        }

        var request = new MemberUpdateRequest { ID = memberId };
        request.PeerURLs.Add(peerUrl);
        await CallAsync(o => _cluster.MemberUpdateAsync(request, o), _timeouts.Change, cancellationToken);
    }

    /// <summary>Transfers etcd's leadership; only the leader accepts the call. Writes paused for 36 to 234 ms in measurements.</summary>
    public async Task MoveLeaderAsync(ulong targetId, CancellationToken cancellationToken) =>
        await CallAsync(
            o => _maintenance.MoveLeaderAsync(new MoveLeaderRequest { TargetID = targetId }, o),
            _timeouts.Change,
            cancellationToken
        );

    private static MemberList ToList(ResponseHeader header, IEnumerable<Member> members) =>
        new(header.ClusterId, [.. members.Select(ToInfo).OrderBy(m => m.Id)]);

    private static EtcdMemberListEntry ToInfo(Member member) =>
        new(member.ID, member.Name, [.. member.PeerURLs], [.. member.ClientURLs], member.IsLearner);
}

using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Observation;

namespace Cpctl.Agent.Etcd;

/// <summary>Converts an observation of etcd into the API's status.</summary>
internal static class EtcdStatusMapper
{
    /// <param name="received">Returns how many bytes of the database a joining etcd member has received so far.</param>
    public static EtcdNodeStatus Node(ClusterView view, MemberIdentity? identity, string peerUrl, long epoch, Func<long> received)
    {
        var own = EtcdMemberListStateRule.IdOf(identity) is { } id ? view.Find(id)?.Status : null;
        return new EtcdNodeStatus
        {
            MemberId = identity?.MemberId,
            ClusterId = identity?.ClusterId,
            Epoch = identity?.Epoch ?? epoch,
            WantsToJoin = identity is null,
            WantsToLeave = false,
            PeerURL = peerUrl,
            DbSize = own?.DbSize,
            ReceivedBytes = identity is not null && own is null or { IsLearner: true } ? received() : null,
            RaftIndex = own is null ? null : (long)own.RaftIndex,
        };
    }
}

using Cpctl.Agent.Planning;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Observation;

namespace Cpctl.Agent.Etcd;

/// <summary>Compares a node's stored identity with the member list of a quorum.</summary>
internal static class EtcdMemberListStateRule
{
    /// <param name="view">The observed cluster.</param>
    /// <param name="identity">membership.json, if there is one.</param>
    /// <param name="peerUrl">This node's peer URL.</param>
    /// <param name="epoch">The cluster's last known epoch from the API, a number that each restore or recovery increases.</param>
    public static EtcdMemberListState Of(ClusterView view, MemberIdentity? identity, string peerUrl, long epoch)
    {
        if (!view.IsLinearizable)
            return EtcdMemberListState.Unknown;

        if (identity is not null && IsOtherCluster(view, identity) && identity.Epoch >= epoch)
        {
            // A different etcd cluster answered. Ignore it: only a restore replaces this cluster, and that would have raised the epoch.
            return EtcdMemberListState.Unknown;
        }

        if (identity is not null && !IsOtherCluster(view, identity) && IdOf(identity) is { } id && view.Find(id) is { } own)
            return own.IsLearner ? EtcdMemberListState.Learner : EtcdMemberListState.Voter;

        return view.FindByPeerUrl(peerUrl) switch
        {
            null => EtcdMemberListState.NotListed,
            { Info.HasStarted: true } => EtcdMemberListState.Foreign,
            _ => EtcdMemberListState.Invited,
        };
    }

    /// <summary>
    /// Whether a node that has lost membership.json may reuse the etcd member id stored in its data directory. If a quorum answers, it must
    /// still list that member. Without a quorum the id is trusted, because a single-node cluster could not recover otherwise.
    /// </summary>
    public static bool Remembers(ClusterView view, DataDirectoryOwner? stamp) =>
        MemberId.TryParse(stamp?.MemberId, out var id)
        && (
            !view.IsLinearizable
            || (MemberId.TryParse(stamp?.ClusterId, out var cluster) && cluster == view.ClusterId && view.Find(id) is not null)
        );

    public static ulong? IdOf(MemberIdentity? identity) => MemberId.TryParse(identity?.MemberId, out var id) ? id : null;

    private static bool IsOtherCluster(ClusterView view, MemberIdentity identity) =>
        MemberId.TryParse(identity.ClusterId, out var cluster) && cluster != view.ClusterId;
}

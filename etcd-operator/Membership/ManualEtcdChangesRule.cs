using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Membership;

/// <summary>
/// Finds manual changes to etcd that cpctl does not support, and says how to undo each. Such changes block etcd restarts, but never make
/// cpctl remove a member or archive its data. Enabled authentication is left out: every member already reports it as a problem. Pure.
/// </summary>
internal static class ManualEtcdChangesRule
{
    /// <param name="requests">The requests of all control-plane nodes.</param>
    /// <param name="downgradeTo">The release that the cluster is to go back to; null when no downgrade is enabled.</param>
    public static IReadOnlyList<string> Of(ClusterView view, MembershipRequests requests, string? downgradeTo)
    {
        // Report nothing without a quorum (the member list may be stale) or before any node is known (all members would look foreign).
        if (!view.IsLinearizable || requests.Nodes.Count == 0)
            return [];

        List<string> found = [];
        if (downgradeTo is not null)
            found.Add($"a downgrade of etcd to {downgradeTo} is enabled (cancel it with `etcdctl downgrade cancel`)");

        foreach (var member in view.Members.Where(m => m.Info.Name != MembershipRequests.BootstrapName).OrderBy(m => m.Id))
        {
            var id = MemberId.ToText(member.Id);
            if (requests.Of(member, view) is not { } request)
            {
                found.Add(
                    $"etcd {(member.IsLearner ? "learner" : "voter")} {member.Info.Display} "
                        + $"({id}, {string.Join(",", member.Info.PeerUrls)}) belongs to no node "
                        + $"(if nobody needs it, run `etcdctl member remove {id}`)"
                );
            }
            else if (member.Info.PeerUrls.Count > 1 && member.Info.HasPeerUrl(request.PeerUrl))
            {
                found.Add(
                    $"etcd member {member.Info.Display} has the peer URLs {string.Join(",", member.Info.PeerUrls)}, "
                        + $"but its node is at {request.PeerUrl} "
                        + $"(run `etcdctl member update {id} --peer-urls={request.PeerUrl}`)"
                );
            }
        }

        return found;
    }
}

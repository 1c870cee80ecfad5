using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Membership;

/// <summary>
/// Updates the peer URL of a member whose node has a new address. This risks no quorum: the member is already unreachable at its listed
/// URL. etcd's runtime reconfiguration guide updates the list before the member restarts, but either order works.
/// </summary>
internal static class PeerUrlPlanner
{
    internal static MembershipStep? Next(ClusterView view, MembershipRequests requests)
    {
        MembershipStep? wait = null;
        foreach (var request in requests.Nodes.OrderBy(request => request.NodeName, StringComparer.Ordinal))
        {
            // Skip learners until they are promoted, or removed and re-added: before etcd 3.5.31, a peer URL update makes them voters.
            if (
                request is not { WantsToJoin: false, HasUnconfirmedAddress: false, MemberId: { } id }
                || view.Find(id) is not { IsVoter: true } member
                || member.Info.HasPeerUrl(request.PeerUrl)
            )
            {
                continue;
            }

            // etcd rejects a peer URL that another member has, so wait until that member is removed.
            if (view.FindByPeerUrl(request.PeerUrl) is null)
                return new MembershipStep.UpdatePeerUrl(id, request.NodeName, request.PeerUrl);

            wait ??= new MembershipStep.Wait(
                $"{request.NodeName} is now at {request.PeerUrl}, which the member list assigns to another member"
            );
        }

        return wait;
    }
}

using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Membership;

/// <summary>All nodes' requests to join or leave etcd, and whether the temporary member of the first install can be removed.</summary>
/// <param name="Nodes">One per control-plane node that exists.</param>
/// <param name="BootstrapMayGo">Whether the first node runs on its permanent etcd member, so nothing needs the temporary one.</param>
public sealed record MembershipRequests(IReadOnlyList<JoinOrLeaveRequest> Nodes, bool BootstrapMayGo)
{
    /// <summary>
    /// Whether ControlPlaneNode objects may be missing because their CRD was just recreated; see
    /// <see cref="NodeCrdAge"/>.
    /// </summary>
    public bool MayLackNodes { get; init; }

    /// <summary>Why the learner must not get a vote now, although it has caught up; null if it may.</summary>
    public string? PromotionHold { get; init; }

    /// <summary>The etcd release that every node should run; null while that is unknown.</summary>
    public ReleaseVersion? Release { get; init; }

    /// <summary>The name of the temporary etcd member that runs during the first install.</summary>
    public const string BootstrapName = "bootstrap";

    /// <summary>
    /// Finds the request of the node that an etcd member belongs to; null if there is none. The member id that a node reports is matched
    /// first. The peer URL is the fallback, unless that node reports the id of another current member.
    /// </summary>
    internal JoinOrLeaveRequest? Of(ObservedMember member, ClusterView view) =>
        Nodes.FirstOrDefault(request => request.MemberId == member.Id)
        ?? Nodes.FirstOrDefault(request =>
            member.Info.HasPeerUrl(request.PeerUrl) && (request.MemberId is not { } other || view.Find(other) is null)
        );
}

using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Membership;

/// <summary>The next change to etcd's membership. Every step can be repeated: it is decided anew from a fresh observation.</summary>
internal closed record MembershipStep
{
    /// <summary>Whether the view shows the result of this step.</summary>
    internal bool IsDoneIn(ClusterView view) =>
        this switch
        {
            AddLearner add => view.FindByPeerUrl(add.PeerUrl) is not null,
            UpdatePeerUrl update => view.FindByPeerUrl(update.PeerUrl)?.Id == update.MemberId,
            Promote promote => view.Find(promote.MemberId) is { IsVoter: true },
            MoveLeader move => view.Leader?.Id == move.To,
            RemoveStaleLearner stale => view.Find(stale.MemberId) is null,
            RemoveVoter remove => view.Find(remove.MemberId) is null,
            EnableDowngrade => view.DowngradeTo is not null,
            CancelDowngrade => view.DowngradeTo is null,
            _ => false,
        };

    /// <summary>etcd's member list needs no change.</summary>
    public sealed record Nothing : MembershipStep;

    /// <summary>A requested etcd membership change cannot be made yet.</summary>
    public sealed record Wait(string Reason) : MembershipStep;

    /// <summary>Adds a node's etcd member as a non-voting learner.</summary>
    public sealed record AddLearner(string NodeName, string PeerUrl) : MembershipStep;

    /// <summary>Updates a member's peer URL after its node's address changed.</summary>
    public sealed record UpdatePeerUrl(ulong MemberId, string Name, string PeerUrl) : MembershipStep;

    /// <summary>Promotes an etcd learner to a voter.</summary>
    public sealed record Promote(ulong MemberId, string Name) : MembershipStep;

    /// <summary>Transfers etcd's leadership before the current leader is removed.</summary>
    public sealed record MoveLeader(ulong From, ulong To, string Reason) : MembershipStep;

    /// <summary>Removes an etcd learner that did not start or catch up.</summary>
    public sealed record RemoveStaleLearner(ulong MemberId, string Reason) : MembershipStep;

    /// <summary>Removes a voter, after a test write has shown that the other voters are up to date and serving.</summary>
    public sealed record RemoveVoter(ulong MemberId, string Name, string Reason) : MembershipStep;

    /// <summary>Enables an etcd downgrade, so that the members convert their data for an older minor release.</summary>
    internal sealed record EnableDowngrade(ReleaseVersion To) : MembershipStep;

    /// <summary>Cancels a downgrade that the spec does not ask for, or that keeps a new member from starting.</summary>
    internal sealed record CancelDowngrade(ReleaseVersion To, string Reason) : MembershipStep;
}

using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Membership;

/// <summary>
/// The next step in removing every etcd member except this node's, so that stopping this member stops all writes to the cluster. The
/// removed members can't form a quorum among themselves, because a majority has committed each removal. Pure.
/// </summary>
public closed record ShrinkToSingleMemberStep
{
    /// <param name="own">The id of this node's etcd member, the only one that stays.</param>
    public static ShrinkToSingleMemberStep Next(ClusterView view, ulong own)
    {
        if (!view.IsLinearizable)
            return new Wait(view.Problem ?? "no majority answers");
        if (view.Find(own) is not { IsVoter: true })
            return new LocalMemberNotVoter();
        var others = view.Members.Where(member => member.Id != own).ToList();
        if (others.Count == 0)
            return new ShrinkCompleted();
        if (view.Leader is not { } leader)
            return new Wait("there is no leader at the moment");
        if (leader.Id != own)
            return new TakeLeadership(leader.Info.ClientUrl!, leader.Info.Display);

        // Remove learners and unhealthy voters first: the healthy voters are needed to commit the removals.
        var next = others
            .OrderByDescending(member => member.IsLearner)
            .ThenBy(member => member.IsHealthy)
            .ThenBy(member => member.Info.Display, StringComparer.Ordinal)
            .First();
        return new Remove(next.Id, next.Info.Display);
    }

    /// <summary>Transfers etcd's leadership to this node's member.</summary>
    /// <param name="From">The current leader's client URL.</param>
    public sealed record TakeLeadership(string From, string Name) : ShrinkToSingleMemberStep;

    public sealed record Remove(ulong MemberId, string Name) : ShrinkToSingleMemberStep;

    public sealed record Wait(string Reason) : ShrinkToSingleMemberStep;

    /// <summary>The other etcd members cannot be removed, because this node's etcd member is no longer a voter.</summary>
    public sealed record LocalMemberNotVoter : ShrinkToSingleMemberStep;

    /// <summary>All other etcd members have been removed; only this node's member is left.</summary>
    public sealed record ShrinkCompleted : ShrinkToSingleMemberStep;
}

using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Membership;

/// <summary>Decides whether to promote a learner, wait for it or remove it.</summary>
internal static class LearnerPlanner
{
    internal static MembershipStep? Next(ClusterView view, MembershipRequests requests, MemberTimestamps clock, MembershipLimits limits)
    {
        if (view.Learners.FirstOrDefault() is not { } learner)
            return null;

        var request = requests.Of(learner, view);
        if (request is { WantsToLeave: true })
            return new MembershipStep.RemoveStaleLearner(learner.Id, $"{request.NodeName} leaves the cluster");

        if (request is null)
        {
            // A running learner that was never seen to belong to a node counts as added by a user, and is not removed.
            var isLeftBehind =
                clock.WasOfANode(learner.Id)
                || (learner.Status is null && (!learner.Info.HasStarted || clock.UnhealthyFor(learner.Id) >= limits.MissingNodeTimeout));
            return isLeftBehind && clock.LearnerFor(learner.Id) >= limits.MissingNodeTimeout
                ? new MembershipStep.RemoveStaleLearner(learner.Id, "no node has this learner's peer URL")
                : new MembershipStep.Wait($"no node has the peer URL of learner {learner.Info.Display}");
        }

        if (requests.PromotionHold is { } hold)
            return new MembershipStep.Wait($"the promotion of {request.NodeName} waits: {hold}");

        return learner.Status is null ? NotAnswering(learner, request, clock, limits) : Answering(view, learner, request, clock, limits);
    }

    private static MembershipStep NotAnswering(
        ObservedMember learner,
        JoinOrLeaveRequest request,
        MemberTimestamps clock,
        MembershipLimits limits
    )
    {
        var limit = limits.LearnerStart + TimeSpan.FromSeconds((request.ReceivedBytes ?? 0) / limits.LearnerReads);
        return
            (clock.StalledFor(learner.Id) >= limit && clock.UnhealthyFor(learner.Id) >= limit)
            || clock.LearnerFor(learner.Id) >= limits.LearnerLongest
            ? new MembershipStep.RemoveStaleLearner(
                learner.Id,
                $"the learner of {request.NodeName} has neither answered nor received data for {limit.TotalSeconds:0} s: {learner.Problem}"
            )
            : new MembershipStep.Wait($"the learner of {request.NodeName} does not answer yet ({learner.Problem})");
    }

    private static MembershipStep Answering(
        ClusterView view,
        ObservedMember learner,
        JoinOrLeaveRequest request,
        MemberTimestamps clock,
        MembershipLimits limits
    )
    {
        var lag = learner.LagBehind(view.Leader);

        // Never promote a learner that has applied nothing: in a young cluster it would be within the lag limit.
        if (lag is null || lag > limits.MaxLearnerLag || learner.Status!.RaftAppliedIndex == 0)
        {
            return clock.StalledFor(learner.Id) >= limits.LearnerCatchUp || clock.LearnerFor(learner.Id) >= limits.LearnerLongest
                ? new MembershipStep.RemoveStaleLearner(
                    learner.Id,
                    $"the learner of {request.NodeName} is still {lag} entries behind "
                        + $"and has made no progress for {clock.StalledFor(learner.Id).TotalMinutes:0} min"
                )
                : new MembershipStep.Wait(
                    $"the learner of {request.NodeName} is {lag} entries behind the leader (at most {limits.MaxLearnerLag})"
                );
        }

        return learner.IsHealthy
            ? new MembershipStep.Promote(learner.Id, learner.Info.HasStarted ? learner.Info.Name : MemberId.ToText(learner.Id))
            : new MembershipStep.Wait($"the learner of {request.NodeName} is unhealthy: {learner.Problem}");
    }
}

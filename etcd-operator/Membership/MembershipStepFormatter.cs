using Cpctl.Etcd.Client;

namespace Cpctl.Etcd.Membership;

/// <summary>Describes etcd membership steps for logs and Events.</summary>
internal static class MembershipStepFormatter
{
    internal static string Of(MembershipStep step) =>
        step switch
        {
            MembershipStep.AddLearner s => $"added {s.NodeName} ({s.PeerUrl}) as a learner",
            MembershipStep.UpdatePeerUrl s => $"changed the peer URL of {s.Name} to {s.PeerUrl}",
            MembershipStep.Promote s => $"promoted {s.Name} to voter",
            MembershipStep.MoveLeader s => $"moved leadership from {MemberId.ToText(s.From)} to {MemberId.ToText(s.To)}: {s.Reason}",
            MembershipStep.RemoveStaleLearner s => $"removed learner {MemberId.ToText(s.MemberId)}: {s.Reason}",
            MembershipStep.RemoveVoter s => $"removed voter {s.Name}: {s.Reason}",
            MembershipStep.EnableDowngrade s => $"enabled the downgrade to {s.To}",
            MembershipStep.CancelDowngrade s => $"cancelled the downgrade to {s.To.Major}.{s.To.Minor}: {s.Reason}",
            MembershipStep.Wait s => s.Reason,
            _ => "nothing to do",
        };
}

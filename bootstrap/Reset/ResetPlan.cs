using Cpctl.NodeLocal;

namespace Cpctl.Bootstrap.Reset;

/// <summary>Decides whether and how a node may be reset. It does no I/O.</summary>
internal sealed record ResetPlan(ResetKind Kind, string Reason)
{
    public static ResetPlan For(ResetObservations situation) =>
        situation switch
        {
            { HasTraces: false } => new(ResetKind.Nothing, "this machine has no files of cpctl"),
            { Identity: null } => new(ResetKind.CleanUp, "this machine never became a node"),
            { Identity.Role: NodeRole.Worker } => new(ResetKind.CleanUp, "workers hold no data of the cluster"),
            { Unknown: { } why } => new(ResetKind.Refuse, $"etcd can't be asked whether it keeps its quorum without this node: {why}"),
            { IsMember: false } => new(ResetKind.CleanUp, "this node has no etcd member"),
            { OtherVoters: 0 } => new(ResetKind.CleanUpLast, "this is the last control-plane node: the cluster ends with it"),
            { OtherVoters: var others, HealthyOtherVoters: var healthy } when healthy < (others / 2) + 1 => new(
                ResetKind.Refuse,
                $"only {healthy} of the other {others} etcd members are healthy: without this node the cluster would lose its quorum"
            ),
            _ => new(ResetKind.LeaveFirst, $"the other {situation.OtherVoters} etcd members keep the quorum without this node"),
        };
}

internal enum ResetKind
{
    Nothing,

    /// <summary>Stop all pods and archive the files; the node need not leave a cluster first.</summary>
    CleanUp,

    /// <summary>Clean up the last control-plane node, which ends the cluster.</summary>
    CleanUpLast,

    /// <summary>Remove the node from etcd and the API first, then clean it up.</summary>
    LeaveFirst,

    /// <summary>Refuse the reset, because etcd would or might lose its quorum.</summary>
    Refuse,
}

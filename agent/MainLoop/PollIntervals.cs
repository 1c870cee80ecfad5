using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Agent.MainLoop;

/// <summary>Decides how long the main loop pauses. Each poll sends requests to the runtime, the components and every etcd member.</summary>
internal static class PollIntervals
{
    /// <summary>While a step has yet to take effect. Polling faster is useless, because the kubelet is slower.</summary>
    public static readonly TimeSpan Busy = TimeSpan.FromMilliseconds(200);

    /// <summary>While there is nothing to do.</summary>
    public static readonly TimeSpan Idle = TimeSpan.FromSeconds(5);

    /// <summary>While a joining node's components start.</summary>
    private static readonly TimeSpan Joining = TimeSpan.FromMilliseconds(500);

    /// <summary>While a joining node waits to become an etcd voter. A change of etcd's members wakes the loop earlier.</summary>
    private static readonly TimeSpan JoiningEtcd = TimeSpan.FromSeconds(2);

    /// <summary>While a node is degraded, lacks images or capacity for its pods, or waits for its old API server to drain.</summary>
    private static readonly TimeSpan Degraded = TimeSpan.FromSeconds(1);

    /// <param name="isHeldBack">Whether the node waits for the permission to begin its target revision.</param>
    public static TimeSpan After(ApplyStep step, StepOutcome outcome, NodeObservation node, bool isHeldBack)
    {
        var drains = step is ApplyStep.Wait { Key: WaitTimerKeys.Others, Component: ComponentNames.ApiServer };
        return outcome switch
        {
            StepOutcome.Idle => isHeldBack ? Degraded : Idle,
            StepOutcome.Waiting when drains || node.IsCommitted || node.MissingImages.Count > 0 || node.Room is not null => Degraded,
            StepOutcome.Waiting when node is not { LastGood: null, HasBootstrapData: false } => Busy,
            StepOutcome.Waiting => node.Etcd.State is EtcdMemberListState.NotListed or EtcdMemberListState.Learner ? JoiningEtcd : Joining,
            _ => TimeSpan.Zero,
        };
    }
}

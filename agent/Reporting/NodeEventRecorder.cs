using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Events;
using Cpctl.Etcd.Membership;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;

namespace Cpctl.Agent.Reporting;

/// <summary>Records the agent's actions as Events of its ControlPlaneNode and as metrics.</summary>
/// <param name="check">The node's last observed object; null until one has been read.</param>
internal sealed class NodeEventRecorder(NodeIdentity identity, Func<ControlPlaneNode?> check, EventQueue events, AgentStepMetrics metrics)
{
    private string? _refusal;

    public void Target(long revision) => metrics.Target(revision);

    /// <param name="wait">The current wait; null when there is none.</param>
    /// <param name="node">The current observation.</param>
    public void Waiting(ApplyStep.Wait? wait, NodeObservation? node)
    {
        var refusal =
            wait is { Key: WaitTimerKeys.Others, Component: ComponentNames.Etcd }
            && node is { Etcd.Gate: { IsAllowed: false } gate }
            && wait.Reason.EndsWith(gate.Reason, StringComparison.Ordinal)
                ? gate
                : null;
        metrics.Gate(refusal?.Rule ?? DisruptionBlocker.None);
        if (refusal is not null && refusal.Reason != _refusal)
            Enqueue(EventContent.Normal(EventReasons.GateWaits, wait!.Reason));

        _refusal = refusal?.Reason;
    }

    public void Done(ApplyStep step, long revision, string? failure)
    {
        metrics.Done(step);
        if (StepEventMapper.Of(step, revision, failure) is { } progress)
            Enqueue(progress);
    }

    public void Failed(ApplyStep step, Exception error)
    {
        metrics.Failed(step);
        Enqueue(EventContent.Warning(EventReasons.StepFailed, $"{step.Text}: failed and will be retried: {error.Message}"));
    }

    /// <summary>Queues an Event without blocking. Does nothing on a worker node, which has no permission to record Events.</summary>
    public void Enqueue(EventContent progress)
    {
        if (identity.Role == NodeRole.Worker)
            return;

        events.Enqueue(
            check() ?? new ControlPlaneNode { Metadata = new ObjectMeta { Name = identity.Name } },
            progress.Severity,
            progress.Reason,
            progress.Message
        );
    }
}

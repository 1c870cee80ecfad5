using Cpctl.Agent.Logging;
using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Resources;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.MainLoop;

/// <summary>
/// Makes the main loop confirm, before a disruptive step, that this node holds the cluster-wide permission to be down.
/// <see cref="DisruptionPermitRule"/> says which steps need it.
/// </summary>
internal sealed class StepDisruptionGuard(NodeDependencies parts, ILogger logger)
{
    private string? _objection;

    /// <summary>Whether the node still waits for the cluster-wide permission (grant) to begin its target revision.</summary>
    public bool IsHeldBack => _objection is not null;

    /// <summary>
    /// Adopts the target revision and retry count from the node's spec, once the node has the cluster-wide permission (grant) to roll out.
    /// Until then it keeps the revision that it runs.
    /// </summary>
    public async Task FollowAsync(ControlPlaneNodeSpec spec, CancellationToken cancellationToken)
    {
        var objection = DisruptionPermitRule.ToBegin(parts.Memory.State, spec) is { } grant
            ? await parts.Gate.ObjectionAsync(grant, allowOutage: false, cancellationToken)
            : null;
        var desired = spec.TargetRevision > 0 ? spec.TargetRevision : parts.Memory.State.Desired;
        if (objection is null)
            parts.Memory.Update(state => state with { Desired = desired, Retry = spec.Retry });
        else if (objection != _objection)
            AgentLog.Waiting(logger, $"revision {spec.TargetRevision} can't begin now: {objection}");

        _objection = objection;
    }

    /// <summary>Returns the step if it needs no permission to disrupt the node, or has it; otherwise a wait that says why not.</summary>
    public async Task<ApplyStep> CheckAsync(ApplyStep step, NodeObservation node, CancellationToken cancellationToken)
    {
        // Once the node is idle, record a requested restart of components as finished, which ends the permission to disrupt the node.
        if (step is ApplyStep.Idle)
            parts.Memory.Update(state => state with { Restarted = state.Restart?.DoneId ?? state.Restarted });

        return
            DisruptionPermitRule.ToExecute(step, node, parts.Memory.State.Restart) is { } grant
            && await parts.Gate.ObjectionAsync(grant, node.Settings.AllowOutage, cancellationToken) is { } objection
            ? DisruptionPermitRule.Refused(node, grant, objection)
            : step;
    }
}

using Cpctl.Agent.Logging;
using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Resources;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.MainLoop;

/// <summary>Confirms the node's grant for the main loop, wherever <see cref="GrantRule"/> requires it.</summary>
internal sealed class StepGrants(NodeParts parts, ILogger logger)
{
    private string? _objection;

    /// <summary>Whether the node may not begin its target revision yet.</summary>
    public bool IsHeldBack => _objection is not null;

    /// <summary>
    /// Stores the spec's revision and retry count, if the node has the grant for them. Until then it keeps the revision that it runs.
    /// </summary>
    public async Task FollowAsync(ControlPlaneNodeSpec spec, CancellationToken cancellationToken)
    {
        var objection = GrantRule.ToBegin(parts.Memory.State, spec) is { } grant
            ? await parts.Gate.ObjectionAsync(grant, allowOutage: false, cancellationToken)
            : null;
        var desired = spec.TargetRevision > 0 ? spec.TargetRevision : parts.Memory.State.Desired;
        if (objection is null)
            parts.Memory.Update(state => state with { Desired = desired, Retry = spec.Retry });
        else if (objection != _objection)
            AgentLog.Waiting(logger, $"revision {spec.TargetRevision} can't begin now: {objection}");

        _objection = objection;
    }

    /// <summary>Returns the step if the node may execute it, and otherwise a wait that says why not.</summary>
    public async Task<ApplyStep> CheckAsync(ApplyStep step, NodeObservation node, CancellationToken cancellationToken)
    {
        // A restart counts as finished, and its grant ends, when the node is healthy again.
        if (step is ApplyStep.Idle)
            parts.Memory.Update(state => state with { Restarted = state.Restart?.DoneId ?? state.Restarted });

        return
            GrantRule.ToExecute(step, node, parts.Memory.State.Restart) is { } grant
            && await parts.Gate.ObjectionAsync(grant, node.Settings.AllowOutage, cancellationToken) is { } objection
            ? GrantRule.Refused(node, grant, objection)
            : step;
    }
}

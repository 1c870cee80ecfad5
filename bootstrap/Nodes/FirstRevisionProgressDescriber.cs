using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Bootstrap.Nodes;

/// <summary>Describes how far a new node's agent is in applying its first revision (static pod manifests and configuration).</summary>
public static class FirstRevisionProgressDescriber
{
    /// <summary>
    /// Describes what a new node still waits for before it runs its first static pod revision; null once a revision is applied.
    /// </summary>
    /// <exception cref="CpctlException">The agent reports that the revision failed.</exception>
    public static string? Missing(ControlPlaneNode? node)
    {
        if (node?.Status is not { } status)
            return "the API server does not answer, or does not know this node";
        if (status.CurrentRevision >= 1)
            return null;
        if (status.FailedRevision is { } failed && failed >= node.Spec.TargetRevision)
        {
            throw new CpctlException(
                ExitCode.Failed,
                $"revision {failed} failed on this node",
                status.FailureReason ?? "the agent gave no reason",
                "Find the cause in the agent's log and `cpctl status`. "
                    + "If it is in the ControlPlane object, correct that. Then run the same command again."
            );
        }

        if (status.Phase is null)
            return "the agent has not started yet";
        var waiting = status
            .Components.Where(component => !component.Ready || component.Message is { Length: > 0 })
            .Select(component => $"{component.Name}: {(component.Message is { Length: > 0 } message ? message : "not ready")}")
            .ToList();
        return waiting.Count == 0
            ? $"the agent has not committed the revision yet, and reports no unready component (phase {status.Phase})"
            : $"the agent waits for {string.Join("; ", waiting)}";
    }
}

using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Sequence;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Bootstrap.Install.Phases;

/// <summary>
/// Waits until the agent has applied revision 1, the same way as any later revision. The node's etcd member joins the temporary one, and
/// the running API server switches to it.
/// </summary>
public sealed class RevisionPhase(Installation installation) : IPhase
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    public string Name => PhaseNames.Revision;

    public Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken) =>
        installation
            .Wait(ComponentNames.Agent, ComponentNames.Operator)
            .UntilAsync(
                $"the agent to apply revision {installation.Revision.Number}",
                Limit,
                async token => Missing(await installation.NodeObjectAsync(token)),
                progress.Say,
                "Check `cpctl status`, then run the same command again to continue.",
                cancellationToken
            );

    /// <summary>Null once the node runs a revision; otherwise a description of the progress.</summary>
    /// <exception cref="CpctlException">The agent reports that the revision failed.</exception>
    internal static string? Missing(ControlPlaneNode? node)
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

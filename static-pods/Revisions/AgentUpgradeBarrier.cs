using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.Revisions;

/// <summary>
/// Delays a new revision during an upgrade of cpctl until the old agents are replaced. The new operator renders an unchanged spec
/// differently, which would restart pods. An agent of an earlier release would start those pods without checking that the node has free
/// resources for them. Pure.
/// </summary>
internal static class AgentUpgradeBarrier
{
    /// <summary>
    /// Whether the creation of a revision with <paramref name="content"/> waits for old agents to be replaced. It does not wait if the user
    /// has edited the spec, the latest revision has failed, or the rollout is paused.
    /// </summary>
    public static bool Holds(
        ControlPlane controlPlane,
        Revision latest,
        RevisionContent content,
        IReadOnlyList<ControlPlaneNode> nodes,
        DateTimeOffset now
    )
    {
        var members = nodes.Where(node => node.Spec.Role == NodeRoles.ControlPlane).ToList();
        return controlPlane.Status?.ObservedGeneration is { } observed
            && observed == controlPlane.Metadata.Generation
            && !PauseAnnotation.IsRolloutPaused(controlPlane)
            && !members.Exists(node => node.Status?.FailedRevision == latest.Number || AgentLiveness.IsSilent(node, now))
            && members.Exists(node => node.Status?.CurrentRevision != latest.Number && AgentCapabilities.LacksCapacityCheck(node))
            && Images.OfAgent(latest) == Images.OfAgent(Revision.After(latest, content));
    }
}

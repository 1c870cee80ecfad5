using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;

namespace Cpctl.Agent.State;

/// <summary>Reconstructs a control-plane node's ControlPlaneNode from the agent's state on disk.</summary>
internal static class StoredNodeStateReader
{
    /// <summary>The last observed spec; null if the agent has never observed one, or the node is leaving its cluster.</summary>
    /// <exception cref="InvalidDataException">The agent's state cannot be read.</exception>
    public static ControlPlaneNodeSpec? SpecOf(NodePaths paths, NodeIdentity node) =>
        AgentState.Load(paths) is { Desired: { } desired, IsLeaving: false, Successor: null } state
            ? new ControlPlaneNodeSpec
            {
                TargetRevision = desired,
                Role = NodeRoles.ControlPlane,
                Ip = node.Ip,
                Retry = state.Retry,
                Pool = state.Pool,
            }
            : null;

    /// <summary>
    /// Whether the cluster has removed the node. If so, the agent's local API proxy must forward nothing: the kubelet still has a valid
    /// certificate, and would register the machine again at boot.
    /// </summary>
    internal static bool HasLeft(NodePaths paths) => SaysLeft(paths) || SaysLeft(paths.SparesOf(paths.AgentStateFile));

    private static bool SaysLeft(NodePaths paths)
    {
        try
        {
            return AgentState.Load(paths).HasLeft;
        }
        catch (Exception e) when (e is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}

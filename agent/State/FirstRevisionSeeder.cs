using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Agent.State;

/// <summary>Puts the first revision on a node's disk, so that the agent can start the static pods without waiting for the API.</summary>
public static class FirstRevisionSeeder
{
    /// <summary>
    /// Writes the first revision's files to disk, and records it as the target in the agent's state. Call it before the agent starts, which
    /// reads its state only once. Idempotent until then.
    /// </summary>
    /// <param name="revision">The same revision that will be stored in the API.</param>
    /// <param name="slot">The port that the API server listens on: 6444 or 6445.</param>
    public static void Assign(Revision revision, int slot, NodeIdentity node, NodePaths paths)
    {
        new StagedRevisionStore(paths, node).Stage(revision, slot, previous: null);
        new AgentStateStore(paths).Update(state => state with { Desired = revision.Number });
    }

    /// <summary>Saves the kubelet settings of a worker's NodePool, so that its agent applies them even before the API answers.</summary>
    public static void AssignPool(string settings, NodePaths paths) =>
        new AgentStateStore(paths).Update(state => state with { PoolKubelet = settings });
}

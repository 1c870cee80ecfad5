using Cpctl.Api.Node;
using Cpctl.StaticPods.Revisions;

namespace Cpctl.StaticPods.Agent.State;

/// <summary>Gives the first node's agent its revision before there is an API: it starts its pods beside the API server.</summary>
public static class FirstRevision
{
    /// <summary>Call it before the agent starts: it reads its state once. Can be repeated until then.</summary>
    /// <param name="revision">The same that the API will hold.</param>
    /// <param name="slot">The port of its API server.</param>
    /// <param name="node">This node.</param>
    /// <param name="paths">Its files.</param>
    public static void Assign(Revision revision, int slot, NodeIdentity node, NodePaths paths)
    {
        new StagedRevisions(paths, node).Stage(revision, slot, previous: null);
        new AgentMemory(paths).Update(state => state with { Desired = revision.Number });
    }
}

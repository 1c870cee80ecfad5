using Cpctl.NodeLocal;

namespace Cpctl.Agent.State;

/// <summary>Reads a node's last committed revision from its agent's state.</summary>
public static class AppliedRevisionReader
{
    /// <returns>The revision's number; null before the node's first commit.</returns>
    /// <exception cref="InvalidDataException">The agent's state can't be read.</exception>
    public static long? Of(NodePaths paths) => AgentState.Load(paths).LastGood;
}

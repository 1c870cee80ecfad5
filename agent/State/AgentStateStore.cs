using Cpctl.NodeLocal;

namespace Cpctl.Agent.State;

/// <summary>Holds the agent's state and saves each change to agent-state.json. Also holds a few values in memory only.</summary>
internal sealed class AgentStateStore(NodePaths paths)
{
    private readonly Lock _gate = new();

    public AgentState State { get; private set; } = AgentState.Load(paths);

    /// <summary>The revision for which this agent process has prepared the node's certificates and binaries; null if none.</summary>
    public long? PreparedFor { get; set; }

    /// <summary>Called when the node is prepared for a revision, whose settings are then on disk.</summary>
    public Action? Prepared { get; set; }

    /// <summary>The last failed image pull; null when there is none.</summary>
    public ImageProblem? ImageProblem { get; set; }

    /// <summary>
    /// The image registry settings that failed on this node: their id, the retry request in effect when they failed, and the reason for the
    /// failure. Null if none failed.
    /// </summary>
    public (string? Id, string? Retry, string Reason)? FailedRegistries { get; set; }

    /// <summary>The cluster's registry credentials; null until their Secret has been looked up.</summary>
    public PendingCredentials? PendingCredentials { get; set; }

    /// <summary>Applies and saves a change before it returns. Locks, because the local API also changes the state.</summary>
    public void Update(Func<AgentState, AgentState> change)
    {
        lock (_gate)
        {
            var changed = change(State);
            if (changed != State)
            {
                changed.Save(paths);
                State = changed;
                FileRepair.UpdateSpare(paths, at => at.AgentStateFile);
            }
        }
    }

    /// <summary>Rewrites agent-state.json from memory if the file is missing or differs.</summary>
    public void Repair(FileRepair files)
    {
        lock (_gate)
        {
            var content = State.ToBytes();
            if (FileRepair.TryLoad(() => AgentState.Load(paths).ToBytes())?.SequenceEqual(content) != true)
                files.Restore(paths.AgentStateFile, content);
        }
    }
}

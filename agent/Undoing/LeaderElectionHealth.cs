namespace Cpctl.Agent.Undoing;

/// <summary>Whether the operators' leader election still works under the revision that this node applied last.</summary>
internal enum LeaderElectionHealth
{
    Open,

    /// <summary>An operator has renewed the leader lease since the commit, so the revision does not break leader election.</summary>
    Leads,

    NobodyLeads,
}

namespace Cpctl.Agent.Undoing;

/// <summary>Whether operators can lead with the committed revision.</summary>
internal enum LeaderVerdict
{
    Open,

    /// <summary>The revision lets operators lead.</summary>
    Leads,

    NobodyLeads,
}

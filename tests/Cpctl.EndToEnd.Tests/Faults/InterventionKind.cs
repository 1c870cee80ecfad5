namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>
/// The kinds of interventions, in the order in which a round does them. All of a round that harm a node harm the same one, so that the
/// quorum holds.
/// </summary>
internal enum InterventionKind
{
    /// <summary>A person asks cpctl for a change, while the cluster still takes requests.</summary>
    Request,

    /// <summary>Objects are changed through the API.</summary>
    Objects,

    /// <summary>Requests to the API are refused from then on. A round has at most one.</summary>
    Refusal,

    /// <summary>Processes or files of the drawn node.</summary>
    Node,

    /// <summary>The drawn machine stops, or nobody reaches it. A round has at most one.</summary>
    Machine,

    /// <summary>A lasting state of the drawn machine, which a restart would end. A round has at most one.</summary>
    Host,

    /// <summary>Together with a second fault it would cost the quorum, or every client's access.</summary>
    Alone,
}

namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>
/// The kinds of faults in the soak test, in the order in which a round applies them. All faults of a round target the same node, so that
/// etcd keeps its quorum.
/// </summary>
internal enum InterventionKind
{
    /// <summary>A person asks cpctl for a change, while the cluster still takes requests.</summary>
    Request,

    /// <summary>Objects are changed through the API.</summary>
    Objects,

    /// <summary>Requests to the API are refused from then on. A round has at most one.</summary>
    Refusal,

    /// <summary>A process on the target node is killed or paused, or its files are damaged.</summary>
    Node,

    /// <summary>The target machine stops or becomes unreachable. A round has at most one such fault.</summary>
    Machine,

    /// <summary>The target machine is left in a bad state that a restart would end. A round has at most one such fault.</summary>
    Host,

    /// <summary>The fault needs a round of its own: with a second fault it would cost etcd's quorum, or every client's access.</summary>
    Alone,
}

namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>Something that goes wrong, or that a person does, on a cluster that serves.</summary>
/// <param name="Name">Names it in the log of a run.</param>
/// <param name="Kind">Decides when in a round it is done, and what can stand beside it.</param>
/// <param name="UndoAsync">Ends it, and can be repeated; null where the cluster has to recover without help.</param>
internal sealed record Intervention(
    string Name,
    InterventionKind Kind,
    Func<InterventionTarget, Task> DoAsync,
    Func<InterventionTarget, Task>? UndoAsync = null
)
{
    /// <summary>Stands for the drawn node's name in <see cref="NamedBy"/>.</summary>
    public const string DrawnNode = "NODE";

    /// <summary>A pattern for the line of the status that names it. The round waits for that line; null for a fault that passes.</summary>
    public string? NamedBy { get; init; }

    /// <summary>Whether the cluster has dealt with it, so that the status has nothing to name.</summary>
    public Func<InterventionTarget, Task<bool>>? IsOverAsync { get; init; }

    /// <summary>Asserts, after the cluster has recovered, that the fault did no harm.</summary>
    public Func<InterventionTarget, Task>? CheckAsync { get; init; }

    /// <summary>What it needs for itself: two interventions that need the same never stand together.</summary>
    public InterventionNeeds Needs { get; init; }

    /// <summary>How often one run does it at most: for what takes minutes each time.</summary>
    public int AtMost { get; init; } = int.MaxValue;

    /// <summary>Whether a run on this cluster draws it.</summary>
    public Func<SharedCluster, bool> Applies { get; init; } = _ => true;

    public override string ToString() => Name;
}

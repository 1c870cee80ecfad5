namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>A fault or an administrator's action that the soak test applies to a running cluster.</summary>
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
    /// <summary>The placeholder in <see cref="NamedBy"/> for the name of the node that the fault targets.</summary>
    public const string DrawnNode = "NODE";

    /// <summary>
    /// A regular expression for the line of `cpctl status` that reports this fault. The soak test waits for that line; null for a transient
    /// fault.
    /// </summary>
    public string? NamedBy { get; init; }

    /// <summary>Returns whether the cluster has resolved the fault by itself, so that `cpctl status` has nothing to report.</summary>
    public Func<InterventionTarget, Task<bool>>? IsOverAsync { get; init; }

    /// <summary>Asserts, after the cluster has recovered, that the fault did no harm.</summary>
    public Func<InterventionTarget, Task>? CheckAsync { get; init; }

    /// <summary>The resources that this fault needs exclusively. Faults that need the same resource never share a round.</summary>
    public InterventionNeeds Needs { get; init; }

    /// <summary>The maximum number of times that one soak run applies this fault; set for faults that take minutes.</summary>
    public int AtMost { get; init; } = int.MaxValue;

    /// <summary>Returns whether this fault can be used on the given cluster in this run.</summary>
    public Func<SharedCluster, bool> Applies { get; init; } = _ => true;

    public override string ToString() => Name;
}

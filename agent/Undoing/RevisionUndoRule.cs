using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Agent.Undoing;

/// <summary>
/// Decides whether a node may revert its committed revision without an operator. It may only if no stored data can be in a newer format and
/// etcd and the keys are unchanged, because these can't be rolled back.
/// </summary>
internal static class RevisionUndoRule
{
    /// <returns>Why the node may not revert, as a clause; null when it may.</returns>
    /// <param name="state">The agent's persistent state.</param>
    /// <param name="present">The last committed revision; null when it is not on this node's disk.</param>
    /// <param name="before">The revision committed before that; null when it is not on this node's disk.</param>
    public static string? Refusal(AgentState state, TargetRevision? present, TargetRevision? before) =>
        state.IsLeaving ? "this node is leaving the cluster"
        : state.LastGood is not { } good ? "this node has not committed any revision yet"
        : state.Desired != good && state.Desired != state.Failed ? $"this node is changing from revision {good} to revision {state.Desired}"
        : state.Desired != good ? $"this node has already returned to revision {good}"
        : state.Previous is not { } previous ? $"this node has no record of a revision before revision {good}"
        : present is null || before is null ? $"revision {(present is null ? good : previous)} is not on this node's disk"
        : present.Version is not { } version
        || before.Version is not { } older
        || (version.Major, version.Minor) != (older.Major, older.Minor)
            ? $"revision {previous} has another minor version of Kubernetes, and stored objects may already use a newer format"
        : Etcd(present) != Etcd(before) ? $"revision {previous} has another version of etcd, which can't be rolled back"
        : !Keys(present).SequenceEqual(Keys(before)) ? $"revision {previous} uses other keys"
        : null;

    private static string? Etcd(TargetRevision revision) => revision.Pod(ComponentNames.Etcd)?.Manifest;

    private static IEnumerable<string> Keys(TargetRevision revision) => revision.FilesOf(ComponentNames.Keys).Select(file => file.Text);
}

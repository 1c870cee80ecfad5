using Cpctl.Agent.State;

namespace Cpctl.Agent.Undoing;

/// <summary>
/// Reverts this node's last revision, for example one that breaks the operators' leader election. Reverting one node lets its operator lead
/// and roll out a fix. The reverted revision is marked as failed, so that the status shows it and no other node receives it.
/// </summary>
/// <param name="staged">The revisions on this node's disk. The instance must not be shared, because it is not thread-safe.</param>
internal sealed class RevisionReverter(AgentStateStore memory, StagedRevisionStore staged)
{
    private readonly Lock _gate = new();

    /// <param name="reason">A clause that the node reports as the reason for the revision's failure.</param>
    /// <param name="dryRun">Only checks whether the revision could be reverted.</param>
    /// <returns>Why the revision can't be reverted; null on success.</returns>
    public string? Undo(string reason, bool dryRun = false)
    {
        lock (_gate)
        {
            var state = memory.State;
            var refusal = RevisionUndoRule.Refusal(state, Load(state.LastGood), Load(state.Previous));
            if (refusal is not null || dryRun)
                return refusal;

            memory.Update(now => now.LastGood == state.LastGood && now.Desired == state.Desired ? now.Undone(reason) : now);
            return memory.State.Failed == state.LastGood ? null : "the operator has just assigned another revision to this node";
        }
    }

    private TargetRevision? Load(long? number)
    {
        try
        {
            return number is { } known ? staged.TryLoad(known) : null;
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }
}

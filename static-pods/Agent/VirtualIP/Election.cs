namespace Cpctl.StaticPods.Agent.VirtualIP;

/// <summary>
/// Decides which node has the virtual address. Two never have it: a holder has it only for a <see cref="Term"/> after etcd confirmed its
/// record, and others challenge the record and then wait longer than that. Each node measures with its own monotonic clock; clocks of two
/// machines are never compared. Pure.
/// </summary>
internal static class Election
{
    /// <summary>How often the holder renews its record.</summary>
    public static readonly TimeSpan Renewal = TimeSpan.FromSeconds(1);

    /// <summary>From the beginning of a renewal to the end of the lifetime that the kernel is given, at most.</summary>
    public static readonly TimeSpan Term = TimeSpan.FromSeconds(4);

    /// <summary>By how much the kernel may be late: it checks lifetimes once a second, and rounds its timers.</summary>
    public static readonly TimeSpan KernelDelay = TimeSpan.FromSeconds(1.25);

    /// <summary>A record that is so old is challenged. That costs a holder nothing: its next renewal clears the challenge.</summary>
    public static readonly TimeSpan ChallengeAfter = TimeSpan.FromSeconds(1.5);

    /// <summary>When a challenge is so old, the holder's kernel has removed the address.</summary>
    public static readonly TimeSpan TakeOverAfter = Term + KernelDelay;

    /// <summary>Kept free in a term for the call to the kernel.</summary>
    private static readonly TimeSpan KernelCall = TimeSpan.FromMilliseconds(250);

    /// <param name="node">Who asks.</param>
    /// <param name="record">As read just now.</param>
    /// <param name="unchangedFor">For how long this node has known the record as it is.</param>
    /// <param name="isEligible">It can serve clients, and it stays in the cluster.</param>
    /// <param name="hasAddress">It has the address.</param>
    public static ElectionStep Next(string node, HolderRecord record, TimeSpan unchangedFor, bool isEligible, bool hasAddress)
    {
        var isHolder = record.Holder == node;
        if (!isEligible || (hasAddress && !isHolder))
        {
            // An agent that has just begun does not know whether the kernel still has the address: the record must grow old then.
            return hasAddress ? ElectionStep.Release : ElectionStep.Wait;
        }

        if (isHolder || record.Holder is null)
            return hasAddress ? ElectionStep.Renew : ElectionStep.Take;
        if (record.IsChallenged)
            return unchangedFor >= TakeOverAfter ? ElectionStep.Take : ElectionStep.Wait;
        return unchangedFor >= ChallengeAfter ? ElectionStep.Challenge : ElectionStep.Wait;
    }

    /// <summary>
    /// What is left of the term, in the whole seconds that the kernel takes; zero or less when the renewal came too late.
    /// </summary>
    /// <param name="elapsed">Since the renewal began.</param>
    public static TimeSpan Lifetime(TimeSpan elapsed) => TimeSpan.FromSeconds(Math.Floor((Term - KernelCall - elapsed).TotalSeconds));
}

/// <summary>The record in etcd that names the holder.</summary>
/// <param name="Holder">The node's name; null when nobody has the address.</param>
/// <param name="Revision">Of etcd, when the record was written last: each renewal changes it. 0 before the first.</param>
/// <param name="IsChallenged">Another node takes the address unless the holder renews the record.</param>
internal sealed record HolderRecord(string? Holder, long Revision, bool IsChallenged = false)
{
    /// <summary>To be written in place of this one.</summary>
    /// <param name="holder">Null frees it.</param>
    public HolderRecord For(string? holder) => new(holder, Revision);
}

/// <summary>What a node does about the virtual address.</summary>
internal enum ElectionStep
{
    /// <summary>Another node has it, or this one can't serve it.</summary>
    Wait,

    /// <summary>Mark the record: from now on its holder keeps the address only if it writes the record again.</summary>
    Challenge,

    /// <summary>Make sure that no other machine has it, write the record, and add the address.</summary>
    Take,

    /// <summary>Write the record again, then let the address live on.</summary>
    Renew,

    /// <summary>Remove the address, and only then free the record if it is this node's: the next holder takes it at once.</summary>
    Release,
}

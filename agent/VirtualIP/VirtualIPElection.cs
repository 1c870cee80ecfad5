namespace Cpctl.Agent.VirtualIP;

/// <summary>
/// Decides, without I/O, which node holds the virtual IP. Two nodes never hold it at once: the holder keeps it for one <see cref="Term"/>
/// after each renewal of a record in etcd, and a node that wants it marks that record (a challenge) and then waits longer than a term. Each
/// node uses its own monotonic clock; clocks of different machines are never compared.
/// </summary>
internal static class VirtualIPElection
{
    /// <summary>How often the node that holds the virtual IP renews its record in etcd.</summary>
    public static readonly TimeSpan Renewal = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The longest time for which a node keeps the virtual IP after it began to renew its record in etcd. The address's lifetime in the
    /// kernel then ends.
    /// </summary>
    public static readonly TimeSpan Term = TimeSpan.FromSeconds(4);

    /// <summary>
    /// How late the kernel may remove a virtual IP whose lifetime has ended: it checks lifetimes once a second, and rounds its timers.
    /// </summary>
    public static readonly TimeSpan KernelDelay = TimeSpan.FromSeconds(1.25);

    /// <summary>
    /// How long the virtual IP's record may go unrenewed before other nodes mark it for takeover (a challenge). A live holder's next
    /// renewal clears the mark.
    /// </summary>
    public static readonly TimeSpan ChallengeAfter = TimeSpan.FromSeconds(1.5);

    /// <summary>
    /// How long after marking the record (a challenge) a node may take the virtual IP. By then the old holder's kernel has removed it.
    /// </summary>
    public static readonly TimeSpan TakeOverAfter = Term + KernelDelay;

    /// <summary>The time reserved for the kernel call that extends the virtual IP's lifetime.</summary>
    private static readonly TimeSpan KernelCall = TimeSpan.FromMilliseconds(250);

    /// <param name="node">This node's name.</param>
    /// <param name="record">The record as just read.</param>
    /// <param name="unchangedFor">How long this node has seen the record unchanged.</param>
    /// <param name="isEligible">The node can serve clients and is not leaving the cluster.</param>
    /// <param name="hasAddress">The node currently holds the address.</param>
    public static VirtualIPElectionStep Next(
        string node,
        VirtualIPHolderRecord record,
        TimeSpan unchangedFor,
        bool isEligible,
        bool hasAddress
    )
    {
        var isHolder = record.Holder == node;
        if (!isEligible || (hasAddress && !isHolder))
        {
            // A restarted agent lets its etcd record expire instead of releasing it, because the kernel may still have the virtual IP.
            return hasAddress ? VirtualIPElectionStep.Release : VirtualIPElectionStep.Wait;
        }

        if (isHolder || record.Holder is null)
            return hasAddress ? VirtualIPElectionStep.Renew : VirtualIPElectionStep.Take;
        if (record.IsChallenged)
            return unchangedFor >= TakeOverAfter ? VirtualIPElectionStep.Take : VirtualIPElectionStep.Wait;
        return unchangedFor >= ChallengeAfter ? VirtualIPElectionStep.Challenge : VirtualIPElectionStep.Wait;
    }

    /// <summary>
    /// The virtual IP's remaining lifetime, in whole seconds as the kernel requires; zero or less if the renewal came too late.
    /// </summary>
    /// <param name="elapsed">The time since the renewal began.</param>
    public static TimeSpan Lifetime(TimeSpan elapsed) => TimeSpan.FromSeconds(Math.Floor((Term - KernelCall - elapsed).TotalSeconds));
}

/// <summary>The record in etcd that names the node that holds the virtual IP.</summary>
/// <param name="Holder">The node's name; null when nobody has the address.</param>
/// <param name="Revision">The etcd revision of the last write, which changes with each renewal; 0 before the first.</param>
/// <param name="IsChallenged">Another node takes the address unless the holder renews the record.</param>
public sealed record VirtualIPHolderRecord(string? Holder, long Revision, bool IsChallenged = false)
{
    /// <summary>Returns the record to write to etcd to make the given node the virtual IP's holder. It clears any challenge.</summary>
    /// <param name="holder">The new holder; null frees the address.</param>
    public VirtualIPHolderRecord For(string? holder) => new(holder, Revision);
}

/// <summary>What a node does about the virtual IP.</summary>
internal enum VirtualIPElectionStep
{
    /// <summary>Do nothing: another node has the virtual IP, or this one can't serve it.</summary>
    Wait,

    /// <summary>
    /// Mark the virtual IP's record in etcd: from now on the node that holds the address keeps it only if it writes the record again.
    /// </summary>
    Challenge,

    /// <summary>Make sure that no other machine has the virtual IP, record this node as its holder in etcd, and add the address.</summary>
    Take,

    /// <summary>Write the virtual IP's record in etcd again, then extend the address's lifetime.</summary>
    Renew,

    /// <summary>
    /// Remove the virtual IP, then clear its record in etcd if this node is the holder. The order matters: another node takes over at once.
    /// </summary>
    Release,
}

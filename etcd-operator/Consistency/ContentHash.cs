using Cpctl.Etcd.Client;

namespace Cpctl.Etcd.Consistency;

/// <summary>One etcd member's hash of all keys, up to the revision at which the members are compared.</summary>
internal sealed record ContentHash(string Member, EtcdHash Hash);

/// <summary>Whether an etcd member whose data differs from a peer's has the same data as the majority of voters.</summary>
public enum MajorityHashMatch
{
    /// <summary>No majority is known, so any member may have the right data. None may be restarted or have its data archived.</summary>
    Unknown,

    /// <summary>The member has the same content as a majority of voters.</summary>
    Majority,

    /// <summary>The member's data differs from the data that a majority of voters share.</summary>
    Minority,
}

namespace Cpctl.DevCluster.Load;

/// <summary>What a client learned from a request for a key.</summary>
public enum KeyOutcome
{
    Read,

    /// <summary>etcd acknowledged a put or a compare-and-swap.</summary>
    Written,

    /// <summary>The comparison of a compare-and-swap failed.</summary>
    Rejected,

    /// <summary>A put or a compare-and-swap ended with an error. It may take effect at any time after its start, or never.</summary>
    Indeterminate,
}

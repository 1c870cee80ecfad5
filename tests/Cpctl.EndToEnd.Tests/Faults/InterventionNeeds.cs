namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>What only one intervention of a round can have, because a second would undo it, hide it, or fail.</summary>
[Flags]
internal enum InterventionNeeds
{
    None = 0,

    /// <summary>The next rollout: a revision with two faults would show one of them.</summary>
    Rollout = 1,

    EventTtl = 1 << 1,
    ClusterInfo = 1 << 2,

    /// <summary>The objects in the namespace cpctl-system.</summary>
    OwnNamespace = 1 << 3,

    /// <summary>Whether the API accepts writes. While it does not, the status is stale and hides every other fault.</summary>
    Writes = 1 << 4,

    /// <summary>Whether the drawn node runs its agent.</summary>
    Agent = 1 << 5,

    /// <summary>Whether the drawn machine restarts, or is out of reach for another reason.</summary>
    Boot = 1 << 6,

    /// <summary>The drawn node's folder of static pods.</summary>
    Manifests = 1 << 7,

    /// <summary>The drawn node's data directory.</summary>
    EtcdData = 1 << 8,

    /// <summary>Whether a node is cordoned.</summary>
    Cordon = 1 << 9,

    /// <summary>kube-proxy and the sets of manifests, which a refused spec does not reach.</summary>
    AddOns = 1 << 10,
}

namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>
/// Resources that only one fault in a round of the soak test may use, because a second fault would undo it, hide it, or fail.
/// </summary>
[Flags]
internal enum InterventionNeeds
{
    None = 0,

    /// <summary>The fault uses the next rollout. A revision with two faults would show only one of them.</summary>
    Rollout = 1,

    EventTtl = 1 << 1,
    ClusterInfo = 1 << 2,

    /// <summary>The fault deletes or depends on objects in the namespace cpctl-system.</summary>
    OwnNamespace = 1 << 3,

    /// <summary>
    /// The fault blocks API writes or depends on them. While writes are blocked, the status is stale and hides every other fault.
    /// </summary>
    Writes = 1 << 4,

    /// <summary>The fault stops the target node's agent, or depends on it.</summary>
    Agent = 1 << 5,

    /// <summary>The fault restarts or disconnects the target machine, or depends on it staying up.</summary>
    Boot = 1 << 6,

    /// <summary>The fault changes or copies the target node's static pod manifests.</summary>
    Manifests = 1 << 7,

    /// <summary>The fault changes or depends on the data of the target node's etcd member.</summary>
    EtcdData = 1 << 8,

    /// <summary>The fault cordons a node, or asserts that none is cordoned.</summary>
    Cordon = 1 << 9,

    /// <summary>The fault changes kube-proxy or a set of manifests, or blocks such changes with an invalid spec.</summary>
    AddOns = 1 << 10,

    /// <summary>
    /// The fault takes away what an operator needs to start, or only an operator that has started ends it. Together they need a person.
    /// </summary>
    Operators = 1 << 11,

    /// <summary>The fault kills the agent's container, or keeps containers from starting until the host undoes it after minutes.</summary>
    Containers = 1 << 12,
}

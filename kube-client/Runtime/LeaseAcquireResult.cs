namespace Cpctl.KubeClient.Runtime;

internal enum LeaseAcquireResult
{
    /// <summary>This process holds the lease and has just renewed it.</summary>
    Held,

    /// <summary>The lease names another, unexpired holder.</summary>
    HeldByOther,

    /// <summary>The attempt failed, and the lease's state is unknown.</summary>
    Unknown,
}

using Cpctl.Api.Contract.Resources;

namespace Cpctl.Cluster.Nodes;

/// <summary>
/// Decides when a worker's ControlPlaneNode is deleted: once its Node is gone and its agent is silent. Until then, operations such as a
/// rotation of the cluster's CA still include the worker. A running worker whose Node was deleted by mistake is kept.
/// </summary>
internal static class WorkerRemovalPlanner
{
    /// <summary>How long a worker's agent must be silent to count as gone: four heartbeats.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromMinutes(2);

    /// <summary>How long a worker that has never reported is kept, so that an interrupted join can be resumed.</summary>
    private static readonly TimeSpan Admission = TimeSpan.FromHours(1);

    /// <summary>The time until a silent worker counts as gone; zero or less once it does, and null while it has a Node.</summary>
    public static TimeSpan? UntilGone(ControlPlaneNode worker, bool isRegistered, DateTimeOffset now) =>
        isRegistered ? null : ((worker.Status?.LastHeartbeat + Silence) ?? (worker.Metadata.CreationTimestamp + Admission)) - now;
}

using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Status;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Bootstrap.Nodes;

/// <summary>
/// Waits until the ControlPlane's status has caught up with a new control-plane node. Until then, <c>cpctl status</c> would report the
/// node's start as a problem.
/// </summary>
internal static class NewNodeStatusWaiter
{
    /// <summary>Longer than an operator needs to take over the leader Lease and write the status.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    /// <summary>Only warns at the limit, because the node is installed and a second run would change nothing.</summary>
    /// <param name="isDemoted">Ends the wait, because the status lists no workers.</param>
    public static async Task WaitAsync(
        IKubernetesClient api,
        string name,
        Polling polling,
        TimeProvider time,
        IPhaseProgress progress,
        CancellationToken cancellationToken,
        Func<bool>? isDemoted = null
    )
    {
        var probe = ApiProbe.Tolerant(async token =>
            isDemoted?.Invoke() == true
                ? null
                : Missing(
                    await api.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, token),
                    await api.TryGetAsync(ResourceTypes.ControlPlaneNodes, null, name, token),
                    time.GetUtcNow()
                )
        );
        var missing = await polling.TryUntilAsync(
            Limit,
            probe,
            _ => progress.Report("waiting for the cluster's status to include this node"),
            cancellationToken
        );
        if (missing is not null)
            progress.Warn($"{missing} (check `cpctl status`)");
    }

    /// <returns>Null once the status lists the node, calls the cluster available, and has no problem that names the node.</returns>
    internal static string? Missing(ControlPlane? controlPlane, ControlPlaneNode? node, DateTimeOffset now)
    {
        if (node is null || controlPlane?.Status?.Nodes.Any(one => one.Name == node.Metadata.Name && one.CurrentRevision >= 1) != true)
            return "the operator has not reported this node yet";

        var report = StatusReportBuilder.OfCluster(controlPlane, [node], now);
        var isAvailable = report.Conditions.Any(one => one is { Type: ConditionTypes.Available, Status: ConditionStatus.True });
        return report.Problems.FirstOrDefault(problem =>
            !isAvailable || problem.Split([' ', ':', ',', ';']).Contains(node.Metadata.Name, StringComparer.Ordinal)
        );
    }
}

using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Status;

namespace Cpctl.Cluster.Spares;

/// <summary>Turns status.controlPlane into notices about spares and replaced nodes. Other rules report a lost node. Pure.</summary>
public sealed class SpareNodeNoticeRule : IConditionRule
{
    public IEnumerable<(string Reason, string Message)> Notices(ControlPlane controlPlane, DateTimeOffset now)
    {
        var status = controlPlane.Status?.ControlPlane;
        if (status?.Pending is { } pending)
            yield return (NoticeReasons.RoleChangePending, pending);
        if (status?.Spares == 0 && controlPlane.Spec.ControlPlane?.SparePool is { } pool)
        {
            yield return (
                NoticeReasons.NoSpareLeft,
                $"no spare is left: NodePool {pool} has no healthy worker (join one, or run `cpctl node pool NAME {pool}`)"
            );
        }
    }
}

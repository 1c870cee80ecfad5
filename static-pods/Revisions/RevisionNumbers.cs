using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Revisions;

/// <summary>
/// Collects revision numbers from every place that records them. A number must never be reused, even if Secrets are deleted, because a node
/// that has the old revision with that number on disk would use it instead of the new one.
/// </summary>
public static class RevisionNumbers
{
    /// <summary>The highest number ever assigned; 0 before the first revision.</summary>
    /// <param name="existing">The numbers of the existing Secrets.</param>
    /// <param name="controlPlane">Its status records the newest revision.</param>
    /// <param name="nodes">Each node records on its disk, and reports, the highest number that it has been assigned.</param>
    public static long Highest(IEnumerable<long> existing, ControlPlane controlPlane, IEnumerable<ControlPlaneNode> nodes) =>
        ControlPlaneNodes(nodes)
            .SelectMany(node =>
                new[]
                {
                    node.Status?.HighestRevision,
                    node.Status?.CurrentRevision,
                    node.Status?.LastGoodRevision,
                    node.Status?.FailedRevision,
                }
            )
            .OfType<long>()
            .Concat(existing)
            .Append(HighestReferenced(controlPlane, nodes))
            .Max();

    /// <summary>
    /// The highest revision number in the ControlPlane's status or a node's target. While that revision is missing, no older one may be
    /// rolled out instead.
    /// </summary>
    public static long HighestReferenced(ControlPlane controlPlane, IEnumerable<ControlPlaneNode> nodes) =>
        ControlPlaneNodes(nodes).Select(node => node.Spec.TargetRevision).Append(controlPlane.Status?.LatestRevision ?? 0).Max();

    /// <summary>
    /// The numbers, ascending, of revisions that are still in use but have no Secret. In use are the newest revision and each control-plane
    /// node's target, current and last good revision.
    /// </summary>
    public static IReadOnlyList<long> Missing(
        IReadOnlyList<long> existing,
        ControlPlane controlPlane,
        IEnumerable<ControlPlaneNode> nodes
    ) =>
        [
            .. ControlPlaneNodes(nodes)
                .SelectMany(node => new[] { node.Spec.TargetRevision, node.Status?.CurrentRevision, node.Status?.LastGoodRevision })
                .Append(controlPlane.Status?.LatestRevision)
                .OfType<long>()
                .Where(number => number > 0)
                .Distinct()
                .Except(existing)
                .Order(),
        ];

    private static IEnumerable<ControlPlaneNode> ControlPlaneNodes(IEnumerable<ControlPlaneNode> nodes) =>
        nodes.Where(node => node.Spec.Role == NodeRoles.ControlPlane);
}

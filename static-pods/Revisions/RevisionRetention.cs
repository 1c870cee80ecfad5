using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Revisions;

/// <summary>Keeps the last ten revisions, and any that is a node's target, current, last good or failed revision.</summary>
internal static class RevisionRetention
{
    public const int Kept = 10;

    public static IReadOnlyList<long> Superfluous(IReadOnlyList<long> numbers, IEnumerable<ControlPlaneNode> nodes)
    {
        var referenced = nodes
            .Where(node => node.Spec.Role == NodeRoles.ControlPlane)
            .SelectMany(node =>
                new[] { node.Spec.TargetRevision, node.Status?.CurrentRevision, node.Status?.LastGoodRevision, node.Status?.FailedRevision }
            )
            .OfType<long>()
            .ToHashSet();
        return [.. numbers.OrderDescending().Skip(Kept).Where(number => !referenced.Contains(number)).Order()];
    }
}

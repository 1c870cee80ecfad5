namespace Cpctl.Api.Contract.Resources;

/// <summary>The uids that stand for one machine: that of its ControlPlaneNode, and of those that it lost with a deleted CRD.</summary>
public static class NodeUids
{
    public static IEnumerable<string?> Of(ControlPlaneNode node) =>
        [.. node.Metadata.Annotations?.GetValueOrDefault(WellKnownNames.FormerUidsAnnotation)?.Split(',') ?? [], node.Metadata.Uid];
}

using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.Revisions.History;

/// <summary>What <c>cpctl rollout history</c> shows; also its JSON and YAML form.</summary>
/// <param name="Items">The retained revisions, oldest first.</param>
public sealed record RevisionHistory(IReadOnlyList<RevisionHistoryEntry> Items)
{
    public static RevisionHistory Of(IReadOnlyList<TimestampedRevision> kept, IReadOnlyList<ControlPlaneNode> nodes) =>
        new([
            .. kept.Select(
                (one, index) =>
                    new RevisionHistoryEntry(
                        one.Revision.Number,
                        one.MadeAt,
                        one.Revision.Changed,
                        RevisionChangeSummarizer.Between(index == 0 ? null : kept[index - 1].Revision, one.Revision),
                        Names(nodes, node => node.Status?.CurrentRevision, one.Revision.Number),
                        Names(nodes, node => node.Status?.FailedRevision, one.Revision.Number)
                    )
            ),
        ]);

    private static IReadOnlyList<string> Names(IEnumerable<ControlPlaneNode> nodes, Func<ControlPlaneNode, long?> revision, long number) =>
        [.. nodes.Where(node => revision(node) == number).Select(node => node.Metadata.Name!)];
}

/// <param name="MadeAt">When the operator created it.</param>
/// <param name="Components">The components that it changed.</param>
/// <param name="Changes">Its changes from the previous revision, one per line; empty for the oldest retained revision.</param>
/// <param name="RunsOn">The nodes that have applied it successfully and still run it.</param>
/// <param name="FailedOn">The nodes on which it failed.</param>
public sealed record RevisionHistoryEntry(
    long Revision,
    DateTimeOffset? MadeAt,
    IReadOnlyList<string> Components,
    IReadOnlyList<string> Changes,
    IReadOnlyList<string> RunsOn,
    IReadOnlyList<string> FailedOn
);

/// <param name="MadeAt">When the operator created the revision.</param>
public sealed record TimestampedRevision(Revision Revision, DateTimeOffset? MadeAt);

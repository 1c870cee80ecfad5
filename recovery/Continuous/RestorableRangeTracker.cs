using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Recovery.Destinations;

namespace Cpctl.Recovery.Continuous;

/// <summary>Updates the restorable time ranges in the continuous backup's status, without listing the destination. Pure.</summary>
internal static class RestorableRangeTracker
{
    private const int Most = 5;

    /// <param name="earlier">The destination's previous status, which may come from another writer.</param>
    /// <param name="node">The name of the node that writes the segments.</param>
    /// <param name="window">The current time minus spec.backup.continuous.keepFor. Older files may have been deleted.</param>
    public static IReadOnlyList<RestorableRangeStatus> Next(
        BackupSegmentsStatus? earlier,
        SegmentWriterState state,
        string node,
        DateTimeOffset window
    )
    {
        List<RestorableRangeStatus> spans = [.. earlier?.Spans ?? []];
        if (state is { Head: { } head, Start: var (begins, bundleAt) })
        {
            var (from, until) = (Rfc3339.WholeSecond(bundleAt).AddSeconds(1), Rfc3339.WholeSecond(head.Until));
            var (last, next) = (
                spans.LastOrDefault(),
                new RestorableRangeStatus
                {
                    Until = until,
                    Revision = head.Last,
                    Node = node,
                }
            );

            // Each node writes to its own directory, so a new writer lacks the previous writer's segments. It stamps the changes that it
            // missed with the time at which it took over, so a new restorable range starts then.
            if (last is not null && last.Node != node && !BundleStoreOpener.IsBucket(earlier!.Location))
            {
                if (until > last.Until && until >= from)
                    spans.Add(next with { From = until });
            }
            else if (begins <= last?.Revision)
            {
                spans[^1] = next with { From = last.From };
            }
            else if (from <= until)
            {
                spans.Add(next with { From = from });
            }
        }

        var start = Rfc3339.WholeSecond(window);
        return
        [
            .. spans
                .Where(span => span.Until >= start)
                .TakeLast(Most)
                .Select(span => span.From < start ? span with { From = start } : span),
        ];
    }
}

using Cpctl.Api.Contract.Text;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;

namespace Cpctl.Recovery.PointsInTime;

/// <summary>A time range in which a cluster can be restored to any point, according to the file names at a destination.</summary>
/// <param name="From">The start of the range, rounded up to whole seconds.</param>
/// <param name="First">The first etcd revision.</param>
/// <param name="Last">The last etcd revision.</param>
/// <param name="SizeBytes">The size of the segments.</param>
public sealed record RestorableRange(
    Guid Cluster,
    DateTimeOffset From,
    DateTimeOffset Until,
    long First,
    long Last,
    int Segments,
    long SizeBytes
)
{
    /// <summary>Lists the restorable ranges that follow the given bundles, newest first. Needs no key.</summary>
    /// <exception cref="IOException">The destination can't be read.</exception>
    public static async Task<IReadOnlyList<RestorableRange>> ListAsync(
        BundleStore store,
        IEnumerable<StoredBundle> bundles,
        CancellationToken cancellationToken
    ) =>
        [
            .. from span in (await BackupCatalog.ReadAsync(store, bundles, cancellationToken)).Spans.Reverse()
            let first = span[0].Record
            let segments = span[0].Chains.After(first.Revision).ToList()
            let end = segments[^1].Name
            select new RestorableRange(
                first.Cluster,
                Rfc3339.WholeSecond(first.VerifiedAt).AddSeconds(1),
                end.Until,
                first.Revision,
                end.Last,
                segments.Count,
                segments.Sum(segment => segment.SizeBytes)
            ),
        ];
}

using System.Text;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Etcd.Restoration;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Segments;

namespace Cpctl.Recovery.PointsInTime;

/// <summary>Advances an open bundle to a later point in time by applying the changes and keys in its segments. Works offline.</summary>
internal static class SegmentReplay
{
    /// <param name="asked">The point in time as the user wrote it.</param>
    /// <param name="directory">Where the changes are kept until the bundle is disposed.</param>
    /// <exception cref="CpctlException">Exit code 1: a segment is damaged, out of order or not from this cluster.</exception>
    /// <exception cref="IOException">The destination can't be read, or there is no room for temporary files.</exception>
    public static async Task RunAsync(
        OpenedBundle bundle,
        SegmentChainReader chain,
        PointInTime pointInTime,
        string asked,
        string directory,
        CancellationToken cancellationToken
    )
    {
        var changes = bundle.Own(new PostSnapshotChanges(directory));
        await chain.ReadAsync(pointInTime, Add, cancellationToken);
        var snapshot = new IndexedSnapshot(bundle.Snapshot, changes);
        var subject = asked == $"{chain.Revision}" ? "" : $"{asked}{(pointInTime.Time is null ? "" : $" is {pointInTime}, which")} is ";
        var derivation =
            $"{subject}revision {chain.Revision}, "
            + $"written at {Rfc3339.Milliseconds(chain.Time)}: the bundle of {Rfc3339.Seconds(bundle.Time)} and {chain.Segments} "
            + (chain.Segments == 1 ? "segment" : "segments");
        bundle.Advance(snapshot, SignersFor(snapshot, chain.Signers, cancellationToken), new(chain.Revision, chain.Time, derivation));

        void Add(SegmentChange change)
        {
            changes.Add(change.Revision, change.IsDeletion, change.Pair);
            TerminatingObjectFinder.Track(bundle.DeletionStarts, change, bundle.Time);
        }
    }

    /// <summary>
    /// Returns the cluster's newest keys, plus the older encryption keys that restored values still need. A segment holds the keys as they
    /// were at its end, and by then a rotation may have dropped a key that was in use at the requested time.
    /// </summary>
    private static SignerSet SignersFor(IndexedSnapshot snapshot, IReadOnlyList<SignerSet> sets, CancellationToken cancellationToken)
    {
        var dropped = sets.SelectMany(set => set.Encryption.All)
            .ExceptBy(
                sets[^1].Encryption.All.Select(EncryptionConfiguration.ValuePrefix),
                EncryptionConfiguration.ValuePrefix,
                StringComparer.Ordinal
            )
            .ToDictionary(key => key, key => Encoding.UTF8.GetBytes(EncryptionConfiguration.ValuePrefix(key)));
        var needed = new HashSet<EncryptionKey>();
        if (dropped.Count > 0)
        {
            SnapshotKeyReader.Visit(
                snapshot,
                (_, value) =>
                {
                    foreach (var (key, prefix) in dropped)
                    {
                        if (value.StartsWith(prefix))
                            needed.Add(key);
                    }
                },
                cancellationToken
            );
        }

        return needed.Count == 0 ? sets[^1] : sets[^1].WithRetired(needed);
    }
}

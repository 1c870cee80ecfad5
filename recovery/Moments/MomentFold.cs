using System.Text;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Etcd.Restoration;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Bundles;

namespace Cpctl.Recovery.Moments;

/// <summary>Advances an open bundle to a later moment, offline, with the changes and the keys that segments have.</summary>
internal static class MomentFold
{
    /// <param name="asked">The moment as the user wrote it.</param>
    /// <param name="directory">Where the changes are kept until the bundle is disposed.</param>
    /// <exception cref="CpctlException">Failed (1): a segment is damaged, foreign or out of order.</exception>
    /// <exception cref="IOException">The destination can't be read, or there is no room for temporary files.</exception>
    public static async Task RunAsync(
        OpenedBundle bundle,
        ChainReader chain,
        Moment moment,
        string asked,
        string directory,
        CancellationToken cancellationToken
    )
    {
        var changes = bundle.Own(new LaterChanges(directory));
        await chain.ReadAsync(moment, change => changes.Add(change.Revision, change.IsDeletion, change.Pair), cancellationToken);
        var snapshot = new IndexedSnapshot(bundle.Snapshot, changes);
        var derivation =
            $"{asked}{(moment.Time is null ? "" : $" is {moment}, which")} is revision {chain.Revision}, "
            + $"written at {Rfc3339.Milliseconds(chain.Time)}: the bundle of {Rfc3339.Seconds(bundle.Time)} and {chain.Segments} "
            + (chain.Segments == 1 ? "segment" : "segments");
        bundle.Advance(snapshot, SignersFor(snapshot, chain.Signers, cancellationToken), new(chain.Revision, chain.Time, derivation));
    }

    /// <summary>
    /// Returns the newest keys, with those earlier encryption keys that values still need. A segment has the keys as of its end, by when a
    /// rotation may have dropped a key that was in use at the moment.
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
            SnapshotKeys.Visit(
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

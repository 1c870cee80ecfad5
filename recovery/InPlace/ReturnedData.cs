using Cpctl.Etcd.Database;
using Cpctl.Etcd.Restoration;

namespace Cpctl.Recovery.InPlace;

/// <summary>Builds the etcd data directory of an in-place restore from a snapshot.</summary>
internal static class ReturnedData
{
    /// <param name="snapshotRevision">The revision of the last write in the snapshot.</param>
    /// <param name="presentRevision">The running cluster's revision, up to which clients have seen changes.</param>
    /// <param name="directory">etcd's --data-dir; must be absent or empty.</param>
    /// <exception cref="InvalidDataException">The snapshot is damaged.</exception>
    /// <exception cref="IOException">The snapshot can't be read, or the directory can't be written.</exception>
    public static RestoredContent Build(
        IByteSource snapshot,
        long snapshotRevision,
        long presentRevision,
        string directory,
        FirstMember member,
        CancellationToken cancellationToken
    ) =>
        RestoredDirectory.Build(
            snapshot,
            directory,
            member,
            new RevisionRule(BumpOf(snapshotRevision, presentRevision), RenewsKeys: true),
            ReturnedObjects.Edit,
            cancellationToken
        );

    /// <summary>
    /// The amount to add to the snapshot's etcd revision, so that the restored etcd starts above both the snapshot and the running cluster.
    /// </summary>
    internal static long BumpOf(long snapshotRevision, long presentRevision) =>
        checked(Math.Max(snapshotRevision, presentRevision) - snapshotRevision + RestoredDirectory.Bump);
}

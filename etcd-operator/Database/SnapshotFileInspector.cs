namespace Cpctl.Etcd.Database;

/// <summary>Inspects an etcd snapshot file, or a member's database file that is not being written.</summary>
public static class SnapshotFileInspector
{
    /// <exception cref="InvalidDataException">It is no etcd database.</exception>
    /// <exception cref="IOException">It can't be read.</exception>
    public static async Task<SnapshotReport> InspectAsync(string path, CancellationToken cancellationToken)
    {
        using var file = new FileByteSource(path);
        if (!SnapshotHasher.HasTrailer(file))
            return new SnapshotReport(DatabaseInspector.Run(file, cancellationToken), null);

        var (database, digest) = await InspectAsync(file, file, cancellationToken);
        return new SnapshotReport(database, digest.TrailerMatches);
    }

    /// <summary>Inspects and hashes a snapshot on two threads, because both tasks take about equally long.</summary>
    /// <param name="beside">A second reader of the same bytes, for the second thread.</param>
    /// <inheritdoc cref="ReadDatabase" path="/exception"/>
    public static async Task<(DatabaseReport Database, SnapshotDigest Digest)> InspectAsync(
        IByteSource snapshot,
        IByteSource beside,
        CancellationToken cancellationToken
    )
    {
        var digest = Task.Run(() => SnapshotHasher.Hash(beside, cancellationToken), cancellationToken);
        try
        {
            return (DatabaseInspector.Run(snapshot, cancellationToken), await digest);
        }
        finally
        {
            await ((Task)digest).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Inspects the database of a snapshot that is embedded in another file. Does not verify the trailing SHA-256.</summary>
    /// <exception cref="InvalidDataException">It is no etcd database.</exception>
    /// <exception cref="IOException">It can't be read.</exception>
    public static DatabaseReport ReadDatabase(IByteSource snapshot, CancellationToken cancellationToken) =>
        DatabaseInspector.Run(snapshot, cancellationToken);
}

/// <param name="TrailerMatches">Whether the content matches the SHA-256 that etcd appended; null when the file has no such trailer.</param>
public sealed record SnapshotReport(DatabaseReport Database, bool? TrailerMatches)
{
    public bool IsIntact => Database.IsIntact && TrailerMatches != false;

    /// <inheritdoc cref="DatabaseReport.Notes"/>
    public IReadOnlyList<string> Notes => Database.Notes;

    /// <summary>All damage, including a trailer mismatch.</summary>
    public IEnumerable<DatabaseDamage> Damage =>
        TrailerMatches == false
            ? [new DatabaseDamage(null, "the content does not match the SHA-256 at its end"), .. Database.Damage]
            : Database.Damage;
}

/// <param name="Length">In bytes, including the trailer.</param>
/// <param name="Sha256">The hash of the whole file, in lower-case hexadecimal.</param>
/// <param name="TrailerMatches">Whether the content matches the SHA-256 that etcd appended; null when the file has no such trailer.</param>
public sealed record SnapshotDigest(long Length, string Sha256, bool? TrailerMatches);

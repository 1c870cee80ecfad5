namespace Cpctl.Etcd.Database;

/// <summary>Inspects a snapshot, or a member's database that nobody writes to.</summary>
public static class SnapshotFile
{
    /// <exception cref="InvalidDataException">It is no etcd database.</exception>
    /// <exception cref="IOException">It can't be read.</exception>
    public static async Task<SnapshotReport> InspectAsync(string path, CancellationToken cancellationToken)
    {
        using var file = new FileBytes(path);
        if (!SnapshotHasher.HasTrailer(file))
            return new SnapshotReport(DatabaseInspection.Run(file, cancellationToken), null);

        // Hashing takes as long as all the rest: beside it, not after it.
        var digest = Task.Run(() => SnapshotHasher.Hash(file, cancellationToken), cancellationToken);
        try
        {
            var report = DatabaseInspection.Run(file, cancellationToken);
            return new SnapshotReport(report, (await digest).TrailerMatches);
        }
        finally
        {
            await digest.ContinueWith(
                _ => { },
                CancellationToken.None,
                TaskContinuationOptions.ExecuteSynchronously,
                TaskScheduler.Default
            );
        }
    }

    /// <summary>The database alone of a snapshot inside of something else: the SHA-256 behind it is not looked at.</summary>
    /// <exception cref="InvalidDataException">It is no etcd database.</exception>
    /// <exception cref="IOException">It can't be read.</exception>
    public static DatabaseReport ReadDatabase(IByteSource snapshot, CancellationToken cancellationToken) =>
        DatabaseInspection.Run(snapshot, cancellationToken);
}

/// <summary>A snapshot or a database file that nobody writes to.</summary>
/// <param name="TrailerMatches">Whether the content is what etcd sent, by the SHA-256 behind it; null when there is none behind it.</param>
public sealed record SnapshotReport(DatabaseReport Database, bool? TrailerMatches)
{
    public bool IsIntact => Database.IsIntact && TrailerMatches != false;

    /// <inheritdoc cref="DatabaseReport.Notes"/>
    public IReadOnlyList<string> Notes => Database.Notes;

    /// <summary>Everything that is wrong, in one list.</summary>
    public IEnumerable<DatabaseDamage> Damage =>
        TrailerMatches == false
            ? [new DatabaseDamage(null, "the content does not match the SHA-256 at its end"), .. Database.Damage]
            : Database.Damage;
}

/// <summary>What the bytes of a snapshot amount to.</summary>
/// <param name="Length">In bytes, with the SHA-256 behind them.</param>
/// <param name="Sha256">Of all of them; hexadecimal, lower case.</param>
/// <param name="TrailerMatches">
/// Whether what stands before the SHA-256 that etcd appends still is what etcd sent; null when there is none.
/// </param>
public sealed record SnapshotDigest(long Length, string Sha256, bool? TrailerMatches);

namespace Cpctl.Recovery.Destinations;

/// <summary>A store of named files: backup bundles, their metadata files, and folders with segments.</summary>
public interface IBackupDestination : IDisposable
{
    /// <summary>The destination's directory path or s3:// URL, for messages.</summary>
    string Location { get; }

    /// <summary>The local or mounted directory that holds the files; null for a remote destination.</summary>
    string? LocalDirectory => null;

    /// <exception cref="IOException">The destination is missing or inaccessible. The other methods fail the same way.</exception>
    Task<IReadOnlyList<StoredFile>> ListAsync(CancellationToken cancellationToken);

    /// <summary>Lists the files whose names sort after the given string.</summary>
    async Task<IReadOnlyList<StoredFile>> ListAsync(string after, CancellationToken cancellationToken) =>
        [.. (await ListAsync(cancellationToken)).Where(file => string.CompareOrdinal(file.Name, after) > 0)];

    /// <summary>Lists the names of the destination's folders.</summary>
    Task<IReadOnlyList<string>> ListFoldersAsync(CancellationToken cancellationToken);

    /// <summary>Returns a folder of the destination, which is empty if it does not exist. It is disposed with the destination.</summary>
    IBackupDestination Folder(string name);

    /// <summary>Whether the destination has a file of that name.</summary>
    Task<bool> HasAsync(string name, CancellationToken cancellationToken);

    /// <summary>Reads a small file of the destination into memory.</summary>
    Task<byte[]> ReadAsync(string name, CancellationToken cancellationToken);

    /// <summary>Opens a file of any size for sequential reading.</summary>
    Task<Stream> OpenAsync(string name, CancellationToken cancellationToken);

    /// <summary>Stores a file atomically: the name is not visible until the content is complete.</summary>
    Task StoreAsync(string name, Stream content, CancellationToken cancellationToken);

    /// <summary>Deletes a file. A missing file is not an error.</summary>
    Task<FileDeletionResult> DeleteAsync(string name, CancellationToken cancellationToken);
}

/// <summary>The outcome of deleting a file at a backup destination.</summary>
public enum FileDeletionResult
{
    /// <summary>The file is deleted, and its space is free.</summary>
    Done,

    /// <summary>The file is no longer listed, but a versioned bucket keeps its content.</summary>
    Hidden,

    /// <summary>The file was not deleted, because S3 Object Lock protects it.</summary>
    Locked,
}

public sealed record StoredFile(string Name, long SizeBytes);

namespace Cpctl.Recovery.Destinations;

/// <summary>Where bundles and their records are kept, flat, by name.</summary>
public interface IBackupDestination : IDisposable
{
    /// <summary>As a person would write it.</summary>
    string Location { get; }

    /// <summary>Where its files lie on this machine, a share included; null when they do not.</summary>
    string? LocalDirectory => null;

    /// <exception cref="IOException">It can't be listed; also when it is not there. So all methods.</exception>
    Task<IReadOnlyList<StoredFile>> ListAsync(CancellationToken cancellationToken);

    /// <summary>Whether a file of that name is there.</summary>
    Task<bool> HasAsync(string name, CancellationToken cancellationToken);

    /// <summary>Content of a small file.</summary>
    Task<byte[]> ReadAsync(string name, CancellationToken cancellationToken);

    /// <summary>A file of any size, from its beginning.</summary>
    Task<Stream> OpenAsync(string name, CancellationToken cancellationToken);

    /// <summary>Puts a file there whole: until it is complete nobody sees anything of that name.</summary>
    Task StoreAsync(string name, Stream content, CancellationToken cancellationToken);

    /// <summary>Nothing happens when it is not there.</summary>
    Task<Deletion> DeleteAsync(string name, CancellationToken cancellationToken);
}

/// <summary>What became of a file that was to be deleted.</summary>
public enum Deletion
{
    /// <summary>It is gone, and its space is free.</summary>
    Done,

    /// <summary>It is no longer listed, but a versioned bucket keeps its content.</summary>
    Hidden,

    /// <summary>It stays as it is, because Object Lock protects it.</summary>
    Locked,
}

/// <summary>A file at a destination.</summary>
public sealed record StoredFile(string Name, long SizeBytes);

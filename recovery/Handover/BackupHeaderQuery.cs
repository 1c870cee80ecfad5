using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;

namespace Cpctl.Recovery.Handover;

/// <summary>The workstation's request for the encryption headers of a backup's files. Answering it needs no key.</summary>
/// <param name="Location">The backup as the user named it.</param>
internal sealed record BackupHeaderQuery(HeaderQueryKind Kind, string Location)
{
    /// <summary>The name of the backup bundle whose first bytes are requested.</summary>
    public string? Bundle { get; init; }

    /// <summary>
    /// Whether the bundle's SHA-256 is requested too. A bundle in a bucket is never hashed, because that would download it.
    /// </summary>
    public bool WantsHash { get; init; }

    /// <summary>The folder at the backup destination that holds the <see cref="Segments"/>.</summary>
    public string? Folder { get; init; }

    /// <summary>The names of the segments whose first bytes are requested.</summary>
    public IReadOnlyList<string> Segments { get; init; } = [];
}

internal enum HeaderQueryKind
{
    /// <summary>Asks which backup the node has begun to restore.</summary>
    UnfinishedRestore,

    /// <summary>Requests the file's first bytes if the location is a bundle, and otherwise a listing of the location.</summary>
    BundleOrListing,

    /// <summary>Requests a listing of the location. For a single bundle, lists that bundle and the segments that follow it.</summary>
    Listing,

    /// <summary>Requests the first bytes of the files that the query names.</summary>
    Starts,

    /// <summary>Asks the node to answer once the continuous backup has stored the cluster's latest changes.</summary>
    WaitForBackup,
}

/// <summary>The answer to a <see cref="BackupHeaderQuery"/>. The start of a file is its age header and its first chunk.</summary>
internal sealed record BackupHeaderReply
{
    /// <summary>Describes the backup that the node has begun to restore (<see cref="OpenedBundle.Display"/>); null if none.</summary>
    public string? UnfinishedRestore { get; init; }

    public BackupListing? Listing { get; init; }

    /// <summary>The first bytes of the requested backup bundle, which include its encryption header.</summary>
    public byte[]? Bundle { get; init; }

    public string? Sha256 { get; init; }

    /// <summary>The first bytes of each requested backup segment's body, which include its encryption header.</summary>
    public IReadOnlyList<byte[]> Segments { get; init; } = [];

    /// <summary>Whether this answer contains exactly the files that the query requested.</summary>
    public bool Fits(BackupHeaderQuery query) =>
        Segments?.Count == query.Segments.Count
        && (query.Kind, Bundle, Listing) switch
        {
            (HeaderQueryKind.UnfinishedRestore, null, null) or (HeaderQueryKind.BundleOrListing, not null, null) => true,
            (HeaderQueryKind.BundleOrListing, null, not null) => !query.Location.EndsWith(".age", StringComparison.Ordinal),
            (HeaderQueryKind.Listing, null, not null) or (HeaderQueryKind.WaitForBackup, null, null) => true,
            (HeaderQueryKind.Starts, _, null) => (Bundle is null) == (query.Bundle is null),
            _ => false,
        };
}

/// <param name="Bundles">The bundles that have a metadata file, newest first.</param>
/// <param name="Folders">The continuous backup's segment files, by folder.</param>
internal sealed record BackupListing(IReadOnlyList<StoredBundle> Bundles, Dictionary<string, IReadOnlyList<StoredFile>> Folders);

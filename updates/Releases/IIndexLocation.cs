using Cpctl.Api.Contract;

namespace Cpctl.Updates.Releases;

/// <summary>A location from which a release index and its signature can be read.</summary>
internal interface IIndexLocation
{
    /// <summary>Reads the index without verifying it; <see cref="SignedIndex.Open"/> does that.</summary>
    /// <returns>Null when there is none.</returns>
    /// <exception cref="CpctlException">The location can't be read.</exception>
    Task<SignedIndex?> ReadAsync(CancellationToken cancellationToken);
}

/// <summary>A location to which an index can be written.</summary>
internal interface IWritableIndexLocation : IIndexLocation
{
    /// <exception cref="CpctlException">The location rejects the write.</exception>
    Task WriteAsync(SignedIndex index, CancellationToken cancellationToken);
}

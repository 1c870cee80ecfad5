using Cpctl.Api.Contract;

namespace Cpctl.Updates.Releases;

/// <summary>A location from which a release index and its signature can be read.</summary>
internal interface IReleaseIndexLocation
{
    /// <summary>Reads the index without verifying it; <see cref="SignedReleaseIndex.Open"/> does that.</summary>
    /// <returns>Null when there is none.</returns>
    /// <exception cref="CpctlException">The location can't be read.</exception>
    Task<SignedReleaseIndex?> ReadAsync(CancellationToken cancellationToken);
}

/// <summary>A location to which an index can be written.</summary>
internal interface IWritableReleaseIndexLocation : IReleaseIndexLocation
{
    /// <exception cref="CpctlException">The location rejects the write.</exception>
    Task WriteAsync(SignedReleaseIndex index, CancellationToken cancellationToken);
}

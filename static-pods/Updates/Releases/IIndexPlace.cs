using Cpctl.Api.Contract;

namespace Cpctl.StaticPods.Updates.Releases;

/// <summary>Where an index and its signature are kept.</summary>
internal interface IIndexPlace
{
    /// <summary>Verifies nothing: <see cref="SignedIndex.Open"/> does that.</summary>
    /// <returns>Null when there is none.</returns>
    /// <exception cref="CpctlException">The place does not tell.</exception>
    Task<SignedIndex?> ReadAsync(CancellationToken cancellationToken);
}

/// <summary>A place that takes another index.</summary>
internal interface IIndexTarget : IIndexPlace
{
    /// <exception cref="CpctlException">The place does not take it.</exception>
    Task WriteAsync(SignedIndex index, CancellationToken cancellationToken);
}

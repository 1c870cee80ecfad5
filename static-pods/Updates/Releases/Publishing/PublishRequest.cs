using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Updates.Releases.Publishing;

/// <summary>What is copied where.</summary>
/// <param name="Source">A file, a directory, a URL, oci://… or an archive (*.tar).</param>
/// <param name="Target">The same, but no URL.</param>
/// <param name="PublicKeys">One of them must have signed the index.</param>
public sealed record PublishRequest(string Source, string Target, IReadOnlyList<string> PublicKeys)
{
    /// <summary>As spec.imageRepository; null for the source, if that is an archive.</summary>
    public string? ImagesFrom { get; init; }

    /// <summary>As spec.imageRepository; with an archive as the target, it only names the images.</summary>
    public string? ImagesTo { get; init; }

    /// <summary>Whose images are copied. Empty for those of the archive, or else for all that are not withdrawn.</summary>
    public IReadOnlyList<string> Releases { get; init; } = [];

    /// <summary>Checks everything but the layers, and writes nothing.</summary>
    public bool IsDryRun { get; init; }
}

/// <summary>An index that a command has worked on.</summary>
/// <param name="Index">As it is now.</param>
/// <param name="Images">Those that were pinned, verified or copied.</param>
/// <param name="WasThere">The target had this index and signature already.</param>
public sealed record IndexReport(ReleaseIndex Index, IReadOnlyList<ImageReport> Images, bool WasThere = false);

/// <summary>An image that a command has looked for.</summary>
/// <param name="Name">COMPONENT:TAG.</param>
/// <param name="Digest">Null for an optional image that is absent.</param>
/// <param name="Bytes">Of all its architectures.</param>
/// <param name="IsPinned">The index names its digest, so the signature protects it.</param>
public sealed record ImageReport(string Name, string? Digest, long Bytes, bool IsPinned);

using Cpctl.Api.Contract.Resources;

namespace Cpctl.Updates.Releases.Publishing;

/// <summary>The source, target and options for publishing an index and its images.</summary>
/// <param name="Source">A file, a directory, a URL, oci://… or an archive (*.tar).</param>
/// <param name="Target">Like the source, except that a URL is not allowed.</param>
/// <param name="PublicKeys">One of them must have signed the index.</param>
public sealed record PublishRequest(string Source, string Target, IReadOnlyList<string> PublicKeys)
{
    /// <summary>The source repository, as in spec.imageRepository; null to take the images from a source archive.</summary>
    public string? ImagesFrom { get; init; }

    /// <summary>The target repository, as in spec.imageRepository. For an archive, it is only the prefix of the image names.</summary>
    public string? ImagesTo { get; init; }

    /// <summary>The releases whose images are copied. If empty, those of the source archive, or else all that are not withdrawn.</summary>
    public IReadOnlyList<string> Releases { get; init; } = [];

    /// <summary>Whether to only run the checks and write nothing. A dry run does not verify image layers.</summary>
    public bool IsDryRun { get; init; }
}

/// <summary>The result of a <c>cpctl release</c> command: the release index and the images that it handled.</summary>
/// <param name="Index">The resulting index.</param>
/// <param name="Images">The images that were pinned, verified or copied.</param>
/// <param name="WasThere">The target had this index and signature already.</param>
public sealed record ReleaseCommandResult(ReleaseIndex Index, IReadOnlyList<ReleaseImageReport> Images, bool WasThere = false);

/// <summary>The result of looking up one image.</summary>
/// <param name="Name">COMPONENT:TAG.</param>
/// <param name="Digest">Null for an optional image that is absent.</param>
/// <param name="Bytes">The size of all its architectures together.</param>
/// <param name="IsPinned">The index names its digest, so the signature protects it.</param>
public sealed record ReleaseImageReport(string Name, string? Digest, long Bytes, bool IsPinned);

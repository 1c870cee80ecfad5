using Cpctl.NodeLocal.Images;

namespace Cpctl.Dev.Releasing;

/// <summary>What the caller decides about a release.</summary>
/// <param name="Revision">The commit, as git understands it.</param>
/// <param name="ImageRepository">
/// The repository that the image will be pushed to, such as registry.example.org/cpctl. It is compiled into the program. Null for a
/// release whose image comes only from its packages.
/// </param>
/// <param name="Architectures">The target architectures, which share one multi-platform image.</param>
/// <param name="SecretKey">A secret key of minisign; null leaves the release unsigned.</param>
/// <param name="Output">A folder that is empty or not there yet; null for one below artifacts, named by the version.</param>
internal sealed record ReleaseOptions(
    string Revision,
    string? ImageRepository,
    IReadOnlyList<MachineArchitecture> Architectures,
    string? SecretKey,
    string? Output
);

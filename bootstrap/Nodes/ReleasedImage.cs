namespace Cpctl.Bootstrap.Nodes;

/// <summary>
/// Locates the container image that was released with this cpctl version. Packages ship the image's archive and digest as files beside the
/// cpctl binary. The digest can't be compiled into the binary, because the image contains that binary.
/// </summary>
public static class ReleasedImage
{
    /// <summary>
    /// The path of the file with the image's digest, relative to the install prefix (the parent of the program's bin/ directory).
    /// </summary>
    internal const string DigestFile = "share/cpctl/image-digest";

    /// <summary>The path of the image's archive, relative to the install prefix.</summary>
    internal const string ArchiveFile = "share/cpctl/image.tar";

    /// <summary>The released container image of the running cpctl; null if it was built without an image repository.</summary>
    public static string? OfThisProgram => Of(BuildInfo.ImageRepository, BuildInfo.Version, Environment.ProcessPath);

    /// <summary>Returns the image archive that was installed with a cpctl program; null if there is none.</summary>
    public static string? ArchiveOf(string? program) => InstalledWith(program, ArchiveFile);

    /// <summary>Returns a name like registry.example.org/cpctl:0.1.0@sha256:…, without the digest if there is no digest file.</summary>
    internal static string? Of(string? repository, string version, string? program) =>
        repository is null ? null
        : InstalledWith(program, DigestFile) is { } file ? $"{repository}:{version}@{File.ReadAllText(file).Trim()}"
        : $"{repository}:{version}";

    private static string? InstalledWith(string? program, string name)
    {
        var prefix = Path.GetDirectoryName(Path.GetDirectoryName(program));
        var file = prefix is null ? null : Path.Combine(prefix, name);
        return File.Exists(file) ? file : null;
    }
}

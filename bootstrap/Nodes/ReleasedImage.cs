namespace Cpctl.Bootstrap.Nodes;

/// <summary>
/// The released image of this version. Packages ship its digest in a separate file, because the program can't contain the digest of an
/// image that contains the program.
/// </summary>
public static class ReleasedImage
{
    /// <summary>
    /// The path of the file with the image's digest, relative to the install prefix (the parent of the program's bin/ directory).
    /// </summary>
    internal const string DigestFile = "share/cpctl/image-digest";

    /// <summary>The released container image of the running cpctl; null in a build that is not a release.</summary>
    public static string? OfThisProgram => Of(BuildInfo.ImageRepository, BuildInfo.Version, Environment.ProcessPath);

    /// <summary>Returns a name like registry.example.org/cpctl:0.1.0@sha256:…, without the digest if there is no digest file.</summary>
    internal static string? Of(string? repository, string version, string? program)
    {
        if (repository is null)
            return null;
        var prefix = Path.GetDirectoryName(Path.GetDirectoryName(program));
        var file = prefix is null ? null : Path.Combine(prefix, DigestFile);
        return File.Exists(file) ? $"{repository}:{version}@{File.ReadAllText(file).Trim()}" : $"{repository}:{version}";
    }
}

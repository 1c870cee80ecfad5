namespace Cpctl.NodeLocal.Registries;

/// <summary>Normalizes image names as containerd does: fully qualified, and without the tag if there is a digest.</summary>
public static class ImageName
{
    private const string DefaultRegistry = "docker.io";

    /// <summary>Returns an image's fully qualified name, such as docker.io/library/busybox:latest for busybox.</summary>
    public static string Canonical(string reference)
    {
        var (repository, tag, digest) = Split(reference);
        return digest is null ? $"{repository}:{tag ?? "latest"}" : $"{repository}@{digest}";
    }

    /// <summary>Registry and path, like docker.io/library/busybox.</summary>
    public static string Repository(string reference) => Split(reference).Repository;

    /// <summary>Returns the digest in an image name, such as sha256:5f1e…; null if it has none.</summary>
    public static string? Digest(string reference) => Split(reference).Digest;

    private static (string Repository, string? Tag, string? Digest) Split(string reference)
    {
        var at = reference.IndexOf('@', StringComparison.Ordinal);
        var (name, digest) = at < 0 ? (reference, (string?)null) : (reference[..at], reference[(at + 1)..]);
        var colon = name.LastIndexOf(':');
        var (path, tag) = colon > name.LastIndexOf('/') ? (name[..colon], name[(colon + 1)..]) : (name, (string?)null);
        return (InFull(path), tag, digest);
    }

    // Expands an image name with its registry. A first part without a dot, port or capital letter is a Docker Hub user.
    private static string InFull(string path)
    {
        var (registry, rest) =
            path.Split('/', 2) is [var first, var behind]
            && (first == "localhost" || first.Any(c => c is '.' or ':' or (>= 'A' and <= 'Z')))
                ? (first, behind)
                : (DefaultRegistry, path);
        return registry is not (DefaultRegistry or "index.docker.io") ? path
            : rest.Contains('/', StringComparison.Ordinal) ? $"{DefaultRegistry}/{rest}"
            : $"{DefaultRegistry}/library/{rest}";
    }
}

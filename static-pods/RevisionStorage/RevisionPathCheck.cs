using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.RevisionStorage;

/// <summary>
/// Restricts a revision's files to the static pod manifests, cpctl's configuration directory and the kubelet's directory. The agent writes
/// them as root, so any other path is refused before anything is written.
/// </summary>
public static class RevisionPathCheck
{
    private static readonly (string Directory, bool HasLevels)[] Roots =
    [
        (NodeFiles.Paths.ManifestsDirectory, false),
        (NodeFiles.Paths.KubeletDirectory, false),
        (NodeFiles.Paths.ConfigDirectory, true),
    ];

    /// <param name="path">An absolute path on the node; it may contain placeholders.</param>
    /// <exception cref="InvalidDataException">The path is outside these directories.</exception>
    public static void Check(string path)
    {
        if (!Roots.Any(root => IsBelow(path, root.Directory, root.HasLevels)))
        {
            throw new InvalidDataException(
                $"a file of the revision has the path \"{path}\", "
                    + $"which is not below {string.Join(", ", Roots.Select(root => root.Directory))}: cpctl did not create this revision"
            );
        }
    }

    private static bool IsBelow(string path, string directory, bool hasLevels)
    {
        if (!path.StartsWith(directory + "/", StringComparison.Ordinal))
            return false;

        var segments = path[(directory.Length + 1)..].Split('/');
        return (hasLevels || segments.Length == 1) && segments.All(IsName);
    }

    /// <summary>Whether a path segment is valid: it must not be empty or start with a dot, which excludes "." and "..".</summary>
    private static bool IsName(string segment) =>
        segment is not ("" or ['.', ..]) && segment.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_' or '{' or '}');
}

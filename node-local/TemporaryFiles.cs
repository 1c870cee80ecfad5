using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Text;

namespace Cpctl.NodeLocal;

/// <summary>
/// Names and finds the temporary files of <see cref="AtomicFile"/> and <see cref="AtomicSymlink"/>. A kill or a power cut during a write
/// leaves one behind, with the file's content, so whatever removes cpctl's files or keys must remove these too.
/// </summary>
public static partial class TemporaryFiles
{
    private static readonly EnumerationOptions WithHidden = new() { MatchType = MatchType.Simple, AttributesToSkip = FileAttributes.None };

    /// <summary>The temporary files that were to become <paramref name="path"/>.</summary>
    public static IReadOnlyList<string> Of(string path) => Find(Path.GetDirectoryName(path), $".{Path.GetFileName(path)}.????????.tmp");

    /// <summary>
    /// Destroys the temporary files in the directories that stay when cpctl leaves a node. The agent and cpctl's units must have stopped.
    /// </summary>
    public static void DestroyOn(NodePaths paths)
    {
        var units = paths.At("etc/systemd/system");
        string[] directories =
        [
            paths.KubernetesDirectory,
            paths.ManifestsDirectory,
            paths.PkiDirectory,
            paths.EtcdPkiDirectory,
            paths.KubeletDirectory,
            paths.KubeletPkiDirectory,
            paths.CniConfigDirectory,
            paths.StateDirectory,
            units,
            .. Directory.Exists(units) ? Directory.GetDirectories(units, "*.d") : [],
        ];
        foreach (var file in directories.SelectMany(directory => Find(directory, ".*.tmp")))
            FileShredder.Destroy(file);
    }

    /// <summary>A new temporary path. Its name starts with a dot, so that the kubelet ignores it in the manifests directory.</summary>
    internal static string NewFor(string path) =>
        Path.Join(Path.GetDirectoryName(path), $".{Path.GetFileName(path)}.{RandomNumberGenerator.GetHexString(8, lowercase: true)}.tmp");

    private static string[] Find(string? directory, string pattern) =>
        Directory.Exists(directory)
            ?
            [
                .. Directory
                    .EnumerateFileSystemEntries(directory, pattern, WithHidden)
                    .Where(file => Name().IsMatch(Path.GetFileName(file))),
            ]
            : [];

    [GeneratedRegex(@"^\..+\.[0-9a-f]{8}\.tmp\z", RegexOptions.None, RegexTimeout.Milliseconds)]
    private static partial Regex Name();
}

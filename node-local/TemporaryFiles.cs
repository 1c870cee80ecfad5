using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Text;

namespace Cpctl.NodeLocal;

/// <summary>
/// Names and finds cpctl's temporary files, such as those of <see cref="AtomicFile"/> and <see cref="AtomicSymlink"/>. A kill or a power
/// cut leaves them behind, so whatever removes cpctl's files or keys must remove these too.
/// </summary>
public static partial class TemporaryFiles
{
    /// <summary>The length of ".0a1b2c3d.tmp".</summary>
    private const int SuffixLength = 13;

    private static readonly EnumerationOptions WithHidden = new() { MatchType = MatchType.Simple, AttributesToSkip = FileAttributes.None };

    /// <summary>Whether the path has the name of an atomic write's temporary file.</summary>
    public static bool Includes(string path) => Name().IsMatch(Path.GetFileName(path));

    /// <summary>The temporary files that were to become <paramref name="path"/>.</summary>
    public static IReadOnlyList<string> Of(string path) =>
        [
            .. Find(Path.GetDirectoryName(path))
                .Where(file => Path.GetFileName(file.AsSpan())[1..^SuffixLength].SequenceEqual(Path.GetFileName(path.AsSpan()))),
        ];

    /// <summary>Where an interrupted backup, test restore, adoption or ejection leaves the cluster's keys.</summary>
    public static IReadOnlyList<string> OfInterruptedWork(NodePaths paths) =>
        [
            .. Directory.Exists(paths.BackupDirectory) ? Directory.GetFiles(paths.BackupDirectory) : [],
            paths.DrillDirectory,
            paths.OpenBackupDirectory,
            paths.ReadBackupDirectory,
            paths.RehearsalDirectory,
            paths.KubeadmStagingDirectory,
        ];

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
        foreach (var file in directories.SelectMany(Find))
            FileShredder.Destroy(file);
    }

    /// <summary>A new temporary path. Its name starts with a dot, so that the kubelet ignores it in the manifests directory.</summary>
    internal static string NewFor(string path) =>
        Path.Join(Path.GetDirectoryName(path), $".{Path.GetFileName(path)}.{RandomNumberGenerator.GetHexString(8, lowercase: true)}.tmp");

    private static string[] Find(string? directory) =>
        Directory.Exists(directory) ? [.. Directory.EnumerateFileSystemEntries(directory, ".*.tmp", WithHidden).Where(Includes)] : [];

    [GeneratedRegex(@"^\..+\.[0-9a-f]{8}\.tmp\z", RegexOptions.None, RegexTimeout.Milliseconds)]
    private static partial Regex Name();
}

using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;

namespace Cpctl.NodeLocal;

/// <summary>
/// Names and finds cpctl's temporary files, such as those of <see cref="AtomicFile"/> and <see cref="AtomicSymlink"/>. A kill or a power
/// cut leaves them behind, so whatever removes cpctl's files or keys must remove these too.
/// </summary>
public static partial class TemporaryFiles
{
    /// <summary>The age at which a temporary file counts as left behind by a killed writer.</summary>
    private static readonly TimeSpan AbandonedAfter = TimeSpan.FromMinutes(10);

    private static readonly EnumerationOptions WithHidden = new() { MatchType = MatchType.Simple, AttributesToSkip = FileAttributes.None };

    /// <summary>Whether the path has the name of an atomic write's temporary file.</summary>
    public static bool Includes(string path) => Name().IsMatch(Path.GetFileName(path));

    /// <summary>The temporary files that were to become <paramref name="path"/>.</summary>
    public static IReadOnlyList<string> Of(string path) =>
        [
            .. Find(Path.GetDirectoryName(path))
                .Where(file => Name().Match(Path.GetFileName(file)).Groups["target"].Value == Path.GetFileName(path)),
        ];

    /// <summary>Deletes the temporary files that were to become <paramref name="path"/>.</summary>
    public static void DeleteOf(string path)
    {
        foreach (var file in Of(path))
            File.Delete(file);
    }

    /// <summary>
    /// Where an interrupted backup, test restore, adoption or ejection leaves the cluster's keys, in the order of removal. A test restore's
    /// manifests precede its directory, because its pods use the keys, and its etcd locks the database until the kubelet stops it.
    /// </summary>
    public static IReadOnlyList<string> OfInterruptedWork(NodePaths paths) =>
        [
            .. Directory.Exists(paths.BackupDirectory) ? Directory.GetFiles(paths.BackupDirectory) : [],
            .. DrillManifests(paths),
            .. paths.DrillDirectories,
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

    /// <summary>Deletes the temporary files of <paramref name="path"/> that are too old to belong to a running writer.</summary>
    internal static void DeleteAbandoned(string path)
    {
        var before = Network.Current.Time.GetUtcNow().UtcDateTime - AbandonedAfter;
        foreach (var file in Of(path).Where(file => File.GetLastWriteTimeUtc(file) < before))
            File.Delete(file);
    }

    private static IEnumerable<string> DrillManifests(NodePaths paths) =>
        Directory.Exists(paths.ManifestsDirectory)
            ? from directory in paths.DrillDirectories
            from component in ComponentNames.ApplyOrder
            from manifest in Directory.GetFiles(paths.ManifestsDirectory, $"{Path.GetFileName(directory)}-{component}-*.yaml")
            select manifest
            : [];

    private static string[] Find(string? directory) =>
        Directory.Exists(directory) ? [.. Directory.EnumerateFileSystemEntries(directory, ".*.tmp", WithHidden).Where(Includes)] : [];

    [GeneratedRegex(@"^\.(?<target>.+)\.[0-9a-f]{8}\.tmp\z", RegexOptions.None, RegexTimeout.Milliseconds)]
    private static partial Regex Name();
}

using System.Globalization;
using System.Text;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.NodeLocal;

namespace Cpctl.Bootstrap.Support;

/// <summary>
/// The allowlist of node files for a support archive. It never includes CA keys, private keys, kubeconfigs or encryption keys.
/// </summary>
internal static class SupportFileAllowlist
{
    private static readonly string[] Machine =
    [
        "/proc/loadavg",
        "/proc/meminfo",
        "/proc/uptime",
        "/proc/mounts",
        "/proc/pressure/cpu",
        "/proc/pressure/io",
        "/proc/pressure/memory",
    ];

    /// <summary>The log folders of the control plane's namespaces. Logs of users' namespaces are not collected.</summary>
    private static readonly string[] LogFolders = ["kube-system_*", "cpctl-system_*"];

    public static IEnumerable<string> Of(NodePaths paths)
    {
        string[] single =
        [
            paths.NodeIdentityFile,
            paths.AgentStateFile,
            paths.MembershipFile,
            paths.KubeletConfigFile,
            paths.KubeletEnvironmentFile,
            .. Machine,
        ];
        return single
            .Where(File.Exists)
            .Concat(Below(paths.ManifestsDirectory))
            .Concat(Below(paths.JournalDirectory))
            .Concat(Below(paths.ConfigDirectory).Concat(Staged(paths)).Where(path => !IsExtraFile(path)))
            .Concat(Logs(paths));
    }

    /// <summary>Reads the end of a text file, starting at a line boundary.</summary>
    /// <param name="path">The file, which may be written to concurrently.</param>
    /// <param name="limit">The number of bytes to read from the end.</param>
    /// <exception cref="IOException">The file can't be read.</exception>
    public static async Task<string> ReadEndAsync(string path, int limit, CancellationToken cancellationToken)
    {
        await using var stream = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        var skipped = stream.Length - limit;
        if (skipped > 0)
            stream.Seek(skipped, SeekOrigin.Begin);
        using var reader = new StreamReader(stream, Encoding.UTF8);
        if (skipped <= 0)
            return await reader.ReadToEndAsync(cancellationToken);
        await reader.ReadLineAsync(cancellationToken);
        return $"({skipped} earlier bytes are omitted)\n{await reader.ReadToEndAsync(cancellationToken)}";
    }

    /// <summary>Lists the mode, size, time and path of everything that cpctl keeps on a node, without reading any content.</summary>
    public static string Listing(NodePaths paths)
    {
        string[] directories =
        [
            paths.KubernetesDirectory,
            paths.StateDirectory,
            paths.EtcdDataDirectory,
            paths.KubeletPkiDirectory,
            paths.RunDirectory,
        ];
        var options = new EnumerationOptions
        {
            RecurseSubdirectories = true,
            IgnoreInaccessible = true,
            AttributesToSkip = FileAttributes.None,
        };
        var text = new StringBuilder();
        foreach (
            var entry in directories
                .Where(Directory.Exists)
                .SelectMany(directory => new DirectoryInfo(directory).EnumerateFileSystemInfos("*", options))
        )
        {
            var size = entry is FileInfo file ? file.Length : 0;
            text.AppendLine(
                CultureInfo.InvariantCulture,
                $"{Convert.ToString((int)entry.UnixFileMode, 8), 5} {size, 12} "
                    + $"{ReadableTime.Seconds(new DateTimeOffset(entry.LastWriteTimeUtc))} "
                    + $"{paths.OnNode(entry.FullName)}{(entry.LinkTarget is { } target ? $" -> {target}" : "")}"
            );
        }

        return text.ToString();
    }

    private static IEnumerable<string> Below(string directory) =>
        Directory.Exists(directory) ? Directory.EnumerateFiles(directory, "*", SearchOption.AllDirectories) : [];

    /// <summary>
    /// Lists the manifests and configuration files of each revision stored on this node. The document that combines all files of a revision
    /// is left out: secrets are filtered out by file name, which would miss those embedded in that document.
    /// </summary>
    private static IEnumerable<string> Staged(NodePaths paths) =>
        Directory.Exists(paths.RevisionsDirectory)
            ? Directory.EnumerateDirectories(paths.RevisionsDirectory).SelectMany(Directory.EnumerateDirectories).SelectMany(Below)
            : [];

    /// <summary>Whether the file is one of a component's extraFiles, which may hold secrets in any form.</summary>
    private static bool IsExtraFile(string path) =>
        Path.GetFileName(Path.GetDirectoryName(path)) == Path.GetFileName(ComponentSpec.FilesDirectory);

    private static IEnumerable<string> Logs(NodePaths paths) =>
        Directory.Exists(paths.PodLogsDirectory)
            ? LogFolders
                .SelectMany(folder => Directory.EnumerateDirectories(paths.PodLogsDirectory, folder))
                .SelectMany(Below)
                .Where(path => path.EndsWith(".log", StringComparison.Ordinal))
            : [];
}

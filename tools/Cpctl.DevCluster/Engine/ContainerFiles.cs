using System.Formats.Tar;
using Docker.DotNet.Models;

namespace Cpctl.DevCluster.Engine;

/// <summary>Copies files and folders between the host and a container, running or not, through the engine's archive API.</summary>
internal static class ContainerFiles
{
    /// <summary>Copies a file or folder into a container, to a path that does not exist yet.</summary>
    /// <param name="source">A path on the host.</param>
    /// <param name="target">An absolute path in the container, whose parent folder exists.</param>
    public static async Task CopyInAsync(string container, string source, string target, CancellationToken cancellationToken)
    {
        await using var archive = NewArchive();
        await using (var writer = new TarWriter(archive, leaveOpen: true))
        {
            var name = Path.GetFileName(target);
            await writer.WriteEntryAsync(source, name, cancellationToken);
            if (Directory.Exists(source))
            {
                foreach (
                    var entry in Directory
                        .EnumerateFileSystemEntries(source, "*", SearchOption.AllDirectories)
                        .Order(StringComparer.Ordinal)
                )
                {
                    await writer.WriteEntryAsync(entry, Path.Combine(name, Path.GetRelativePath(source, entry)), cancellationToken);
                }
            }
        }
        archive.Position = 0;
        await ContainerEngine.Client.Containers.ExtractArchiveToContainerAsync(
            container,
            new CopyToContainerParameters { Path = Path.GetDirectoryName(target)! },
            archive,
            cancellationToken
        );
    }

    /// <summary>Fetches a file, or the files and folders of a folder; links and devices are left out.</summary>
    /// <param name="source">An absolute path in the container.</param>
    /// <param name="target">The destination on the host. Existing files are overwritten.</param>
    public static async Task CopyOutAsync(string container, string source, string target, CancellationToken cancellationToken)
    {
        var response = await ContainerEngine.Client.Containers.GetArchiveFromContainerAsync(
            container,
            new ContainerPathStatParameters { Path = source },
            statOnly: false,
            cancellationToken
        );
        await using var archive = NewArchive();
        // Buffer the archive: TarReader reads again at the end of the stream, which the Docker client treats as an error.
        await using (var stream = response.Stream!)
            await stream.CopyToAsync(archive, cancellationToken);
        archive.Position = 0;
        await using var reader = new TarReader(archive);
        while (await reader.GetNextEntryAsync(copyData: false, cancellationToken) is { } entry)
        {
            // Every entry's name starts with the name of the source.
            var parts = entry.Name.TrimEnd('/').Split('/');
            var path = Path.Combine([target, .. parts.Skip(1)]);
            if (entry.EntryType == TarEntryType.Directory)
            {
                Directory.CreateDirectory(path);
            }
            else if (entry.EntryType is TarEntryType.RegularFile or TarEntryType.V7RegularFile)
            {
                Directory.CreateDirectory(Path.GetDirectoryName(path)!);
                await entry.ExtractToFileAsync(path, overwrite: true, cancellationToken);
            }
        }
    }

    // Buffer on disk, not in memory, because images have hundreds of megabytes.
    private static FileStream NewArchive() =>
        new(
            Path.Combine(Path.GetTempPath(), Path.GetRandomFileName()),
            FileMode.CreateNew,
            FileAccess.ReadWrite,
            FileShare.None,
            64 * 1024,
            FileOptions.DeleteOnClose | FileOptions.Asynchronous
        );
}

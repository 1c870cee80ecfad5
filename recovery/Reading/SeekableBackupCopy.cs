using System.Globalization;
using System.IO.Compression;
using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Install;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using ZstdSharp;

namespace Cpctl.Recovery.Reading;

/// <summary>Turns a pipe or a compressed file into a seekable file, and rejects known formats that are not backups.</summary>
/// <param name="directory">Receives the copies. It must be private, because a snapshot contains every Secret.</param>
internal sealed class SeekableBackupCopy(BackupOpenDependencies access, DirectoryInfo directory)
{
    private const int Chunk = 1 << 20;

    /// <summary>The disk space that a temporary copy of a backup must leave free, because etcd stops when its disk is full.</summary>
    private const long Reserve = 1L << 30;

    /// <returns>
    /// The path of the copy, or the original path if no copy is needed. Errors in opening the original are left to the caller.
    /// </returns>
    /// <exception cref="CpctlException">
    /// Exit code 2: the format is not a backup, or there is nothing to read. Exit code 1: the compressed data is damaged, or the disk is
    /// too full.
    /// </exception>
    public async Task<string> SeekableAsync(string path, CancellationToken cancellationToken)
    {
        var seekable = path;
        try
        {
            await using var input = Open(path);
            if (!input.CanSeek || path == ConfigFile.StandardInput)
            {
                seekable = Path.Combine(directory.FullName, path == ConfigFile.StandardInput ? "standard-input" : Path.GetFileName(path));
                await CopyAsync(input, seekable, path, cancellationToken);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException && seekable == path)
        {
            return path;
        }

        return await UncompressedAsync(seekable, path, cancellationToken);
    }

    private Stream Open(string path)
    {
        if (path != ConfigFile.StandardInput)
            return new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        return access.OpenInput?.Invoke()
            ?? throw new CpctlException(
                ExitCode.BadInput,
                "there is no backup to read",
                "\"-\" means standard input, and standard input is a terminal",
                "Send a backup through a pipe: gunzip -c FILE | cpctl … -"
            );
    }

    private async Task<string> UncompressedAsync(string path, string name, CancellationToken cancellationToken)
    {
        await using var input = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        var head = new byte[UnsupportedFileFormat.HeadBytes];
        var format = UnsupportedFileFormat.Of(
            head.AsSpan(0, await input.ReadAtLeastAsync(head, head.Length, throwOnEndOfStream: false, cancellationToken))
        );
        if (format is null)
            return path;
        if (format.Remedy is { } remedy)
            throw new CpctlException(ExitCode.BadInput, $"{name} is not a backup", $"it is {format.Name}", remedy);
        input.Position = 0;
        var target = Path.Combine(directory.FullName, $"{Path.GetFileNameWithoutExtension(path)}.uncompressed");
        try
        {
            await using Stream content =
                format == UnsupportedFileFormat.Gzip ? new GZipStream(input, CompressionMode.Decompress) : new DecompressionStream(input);
            await CopyAsync(content, target, name, cancellationToken);
            return target;
        }
        catch (Exception e) when (e is InvalidDataException or ZstdException or EndOfStreamException)
        {
            throw new CpctlException(
                ExitCode.Failed,
                $"{name} is damaged",
                $"its {format.Name} data is damaged or truncated: {e.Message}",
                "Use another copy of it, or an earlier backup.",
                e
            );
        }
    }

    private async Task CopyAsync(Stream source, string target, string name, CancellationToken cancellationToken)
    {
        await using var copy = SecretFile.Create(target);
        var buffer = new byte[Chunk];
        for (int read; (read = await source.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, cancellationToken)) > 0; )
        {
            if (access.Services.Host.FreeBytes(directory.FullName) is var free && free < Reserve + read)
            {
                throw new CpctlException(
                    ExitCode.Failed,
                    $"there is not enough space for a copy of {name}",
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"{directory.Parent?.FullName} has {free / 1e6:0} MB left after {copy.Length / 1e6:0} MB of it, "
                            + $"and cpctl keeps {Reserve / 1e6:0} MB free"
                    ),
                    "Set TMPDIR to a directory with more space, or decompress the backup to a file and use that."
                );
            }

            await copy.WriteAsync(buffer.AsMemory(0, read), cancellationToken);
        }
    }
}

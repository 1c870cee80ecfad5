using System.Collections.Concurrent;
using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;
using Cpctl.Api.Contract;
using Cpctl.Bootstrap;
using Cpctl.Bootstrap.NodeImages;
using Cpctl.Bootstrap.Nodes;
using Cpctl.NodeLocal;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Hosts;

/// <summary>The workstation's files that are uploaded to hosts. Each is hashed once, however many hosts need it.</summary>
/// <param name="given">The full path from the Hosts object's cpctl field; null for the running binary.</param>
internal sealed class HostUploadFiles(string? given) : IDisposable
{
    private readonly ConcurrentDictionary<string, Lazy<string>> _hashes = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, Lazy<string>> _programs = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, Lazy<IReadOnlyList<string>>> _offlineHostFiles = new(StringComparer.Ordinal);
    private readonly Lazy<DirectoryInfo> _unpacked = new(() => Directory.CreateTempSubdirectory("cpctl-release-"));

    /// <summary>The multi-architecture image archive that ships with the cpctl for the hosts; empty for an unreleased build.</summary>
    public IReadOnlyList<string> CpctlImage =>
        Directory.Exists(given) ? Directory.GetFiles(given, $"cpctl-{BuildInfo.Version}-image.tar")
        : ReleasedImage.ArchiveOf(given ?? Environment.ProcessPath) is { } archive ? [archive]
        : [];

    /// <exception cref="CpctlException">The workstation has no cpctl binary for that architecture (exit code 2).</exception>
    public string CpctlFor(string architecture) => _programs.GetOrAdd(architecture, key => new(() => FindCpctl(key))).Value;

    /// <exception cref="CpctlException">The file can't be read (exit code 2).</exception>
    public string HashOf(string path) => _hashes.GetOrAdd(path, key => new(() => Hash(key))).Value;

    /// <inheritdoc cref="AirGapHostPackages.In"/>
    public IReadOnlyList<string> HostFilesIn(string archive) =>
        _offlineHostFiles.GetOrAdd(archive, key => new(() => AirGapHostPackages.In(key))).Value;

    /// <summary>The script that copies a file of the workstation to a host.</summary>
    public RemoteScript Copy(string path, string target, string mode) =>
        HostScripts.Named("receive", target, mode, HashOf(path)) with
        {
            Input = () => File.OpenRead(path),
        };

    /// <summary>Whether a file is a program for Linux on an architecture, by its ELF header.</summary>
    public static bool RunsOn(string path, string architecture)
    {
        using var stream = File.OpenRead(path);
        var header = new byte[20];
        _ = stream.ReadAtLeast(header, header.Length, throwOnEndOfStream: false);
        return header is [0x7f, (byte)'E', (byte)'L', (byte)'F', .., var machine, 0]
            && (machine, architecture) is (62, "amd64") or (183, "arm64");
    }

    public void Dispose()
    {
        if (_unpacked.IsValueCreated)
            _unpacked.Value.Delete(recursive: true);
    }

    private static string Hash(string path)
    {
        try
        {
            using var stream = File.OpenRead(path);
            return Convert.ToHexStringLower(SHA256.HashData(stream));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CpctlException(ExitCode.BadInput, $"{path} can't be read", e.Message, "Correct the path or its permissions.", e);
        }
    }

    private string FindCpctl(string architecture)
    {
        var tarball = $"cpctl-{BuildInfo.Version}-linux-{architecture}.tar.gz";
        if (Directory.Exists(given))
            return Unpack(Path.Combine(given, tarball), architecture);

        // Check whether this cpctl is the native single-file binary. The .NET tool, which has assemblies beside it, can't be uploaded.
        var isNative = !File.Exists(Path.Combine(AppContext.BaseDirectory, "Cpctl.Workstation.dll"));
        return (given ?? (isNative ? Environment.ProcessPath : null)) is { } program && RunsOn(program, architecture)
            ? program
            : throw new CpctlException(
                ExitCode.BadInput,
                $"there is no cpctl for linux-{architecture}",
                $"{given ?? "this program"} does not run on the host",
                $"Set `cpctl` in the file's Hosts to a folder with the release's {tarball}."
            );
    }

    private string Unpack(string tarball, string architecture)
    {
        try
        {
            using var reader = new TarReader(new GZipStream(File.OpenRead(tarball), CompressionMode.Decompress));
            while (TarEntryReader.NextEntry(reader) is { } entry)
            {
                if (entry.DataStream is null || !entry.Name.EndsWith("/bin/cpctl", StringComparison.Ordinal))
                    continue;
                var path = Path.Combine(_unpacked.Value.FullName, $"cpctl-{architecture}");
                entry.ExtractToFile(path, overwrite: false);
                return path;
            }

            throw new InvalidDataException("it has no bin/cpctl");
        }
        catch (Exception e) when (e is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            throw new CpctlException(ExitCode.BadInput, $"{tarball} can't be used", e.Message, "Put this file of the release there.", e);
        }
    }
}

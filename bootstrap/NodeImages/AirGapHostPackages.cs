using System.Formats.Tar;
using Cpctl.Api.Contract;
using Cpctl.NodeLocal;

namespace Cpctl.Bootstrap.NodeImages;

/// <summary>
/// The OS packages and the kubelet binary that an image archive can include for hosts without package repositories. They are in the
/// archive's host/ directory, which containerd ignores.
/// </summary>
public static class AirGapHostPackages
{
    public const string Kubelet = "kubelet";

    private const string Folder = "host/";

    /// <summary>The size in bytes of the two empty blocks with which containerd's ctr ends a tar archive.</summary>
    private const int EndOfArchive = 1024;

    /// <summary>Lists the names of the packages and the kubelet that an image archive carries.</summary>
    /// <exception cref="CpctlException">Exit code 2: the archive can't be read.</exception>
    public static IReadOnlyList<string> In(string archive)
    {
        try
        {
            using var tar = new TarReader(File.OpenRead(archive));
            var names = new List<string>();
            while (TarEntryReader.NextEntry(tar) is { } entry)
            {
                if (entry.Name.StartsWith(Folder, StringComparison.Ordinal))
                    names.Add(entry.Name[Folder.Length..]);
            }

            return names;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"{archive} is no archive of images",
                e.Message,
                "Name a file of `cpctl images save`.",
                e
            );
        }
    }

    /// <exception cref="CpctlException">Exit code 2: a file is missing, or is neither a .deb, an .rpm nor a kubelet.</exception>
    internal static void Check(IEnumerable<string> files)
    {
        foreach (var file in files)
        {
            var why =
                !File.Exists(file) ? "there is no such file"
                : Path.GetFileName(file) != Kubelet && Path.GetExtension(file) is not (".deb" or ".rpm")
                    ? "it is neither a package nor a kubelet"
                : null;
            if (why is not null)
            {
                throw new CpctlException(
                    ExitCode.BadInput,
                    $"{file} can't go into the archive",
                    why,
                    "Name a .deb, an .rpm, or a program called kubelet."
                );
            }
        }
    }

    internal static void Append(string archive, IEnumerable<string> files)
    {
        using var stream = File.OpenWrite(archive);
        stream.Seek(-EndOfArchive, SeekOrigin.End);
        using var tar = new TarWriter(stream);
        foreach (var file in files)
        {
            using var content = File.OpenRead(file);
            tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, Folder + Path.GetFileName(file)) { DataStream = content });
        }
    }
}

using System.IO.Compression;

namespace Cpctl.DevCluster.Packages;

/// <summary>
/// Writes the files that are installed below /usr or /usr/local. The tarball and both packages differ only in two settings.
/// </summary>
internal sealed class InstalledFiles(PackageContent content)
{
    private const UnixFileMode Data = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;
    private const UnixFileMode Program = Data | UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <summary>The documentation folder, relative to the prefix.</summary>
    public const string Documentation = "share/doc/cpctl";

    /// <summary>The folder of zsh completions. Debian packages use a different one.</summary>
    public string ZshFunctions { get; init; } = "share/zsh/site-functions";

    /// <summary>Whether to install the licence text. Debian ships common licences itself, and its policy forbids copies.</summary>
    public bool WithLicence { get; init; } = true;

    public void WriteTo(string prefix)
    {
        Copy(content.Program, prefix, "bin/cpctl");
        File.CreateSymbolicLink(Path.Combine(prefix, "bin/kubectl-cpctl"), "cpctl");
        Compress(File.ReadAllBytes(Document("docs/man/cpctl.1")), prefix, "share/man/man1/cpctl.1.gz");
        File.CreateSymbolicLink(Path.Combine(prefix, "share/man/man1/kubectl-cpctl.1.gz"), "cpctl.1.gz");
        Copy(Document("docs/completions/cpctl.bash"), prefix, "share/bash-completion/completions/cpctl");
        Copy(Document("docs/completions/cpctl.zsh"), prefix, ZshFunctions + "/_cpctl");
        Copy(Document("docs/completions/cpctl.fish"), prefix, "share/fish/vendor_completions.d/cpctl.fish");
        Compress(File.ReadAllBytes(Document("CHANGELOG.md")), prefix, Documentation + "/changelog.gz");
        if (WithLicence)
            Copy(Document("LICENSE"), prefix, "share/licenses/cpctl/LICENSE");
        if (content.Notices.Length > 0)
            Compress(System.Text.Encoding.UTF8.GetBytes(content.Notices), prefix, Documentation + "/third-party-notices.gz");
        if (content.Image is { } image)
        {
            Copy(image.Archive, prefix, "share/cpctl/image.tar");
            Write(image.Digest + "\n", prefix, "share/cpctl/image-digest");
        }

        SetModes(prefix);
    }

    /// <summary>Writes a gzip file without a name or timestamp, so that equal content gives equal bytes.</summary>
    public static void Compress(byte[] content, string prefix, string target)
    {
        using var file = File.Create(Prepare(prefix, target));
        using var gzip = new GZipStream(file, CompressionLevel.SmallestSize);
        gzip.Write(content);
    }

    public static void Write(string text, string prefix, string target) => File.WriteAllText(Prepare(prefix, target), text);

    /// <summary>Sets standard file modes, independent of the builder's umask.</summary>
    public static void SetModes(string folder)
    {
        File.SetUnixFileMode(folder, Program);
        foreach (
            var entry in new DirectoryInfo(folder)
                .EnumerateFileSystemInfos("*", SearchOption.AllDirectories)
                .Where(entry => entry.LinkTarget is null)
        )
        {
            entry.UnixFileMode = entry is DirectoryInfo || entry.FullName.Contains("/bin/", StringComparison.Ordinal) ? Program : Data;
        }
    }

    private string Document(string path) => Path.Combine(content.Documents, path);

    private static void Copy(string source, string prefix, string target) => File.Copy(source, Prepare(prefix, target));

    private static string Prepare(string prefix, string target)
    {
        var path = Path.Combine(prefix, target);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        return path;
    }
}

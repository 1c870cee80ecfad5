using Cpctl.DevCluster.Processes;

namespace Cpctl.DevCluster.Packages;

/// <summary>Writes the tarball: one folder, whose content belongs into /usr/local.</summary>
internal static class Tarball
{
    private static string FolderName(PackageContent content) => $"cpctl-{content.Version}-linux-{content.Architecture.Name}";

    public static string FileName(PackageContent content) => FolderName(content) + ".tar.gz";

    /// <param name="folder">The output folder. <see cref="FileName"/> gives the tarball's name.</param>
    public static async Task<string> WriteAsync(PackageContent content, string folder, CancellationToken cancellationToken)
    {
        using var work = new ScratchFolder("cpctl-tar-");
        new InstalledFiles(content).WriteTo(work.PathOf(FolderName(content)));
        var target = Path.Combine(folder, FileName(content));
        var tar = new Command(
            "tar",
            "--create",
            "--file",
            target,
            "--use-compress-program",
            "gzip -9 -n",
            "--directory",
            work.FullName,
            "--format",
            "ustar",
            "--sort",
            "name",
            "--owner",
            "root:0",
            "--group",
            "root:0",
            "--mtime",
            "@" + content.Source.Environment["SOURCE_DATE_EPOCH"],
            FolderName(content)
        )
        {
            Environment = content.Source.Environment,
        };
        await tar.OutputAsync(cancellationToken);
        return target;
    }
}

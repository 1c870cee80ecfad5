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
        var work = Directory.CreateTempSubdirectory("cpctl-tar-");
        try
        {
            new InstalledFiles(content).WriteTo(Path.Combine(work.FullName, FolderName(content)));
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
            (await tar.RunAsync(cancellationToken)).EnsureSuccess();
            return target;
        }
        finally
        {
            work.Delete(recursive: true);
        }
    }
}

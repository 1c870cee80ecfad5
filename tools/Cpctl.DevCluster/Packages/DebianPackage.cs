using System.Globalization;
using System.Security.Cryptography;
using Cpctl.DevCluster.Processes;

namespace Cpctl.DevCluster.Packages;

/// <summary>
/// Writes the .deb. It has no maintainer scripts: dpkg only adds or removes files below /usr, and running components are unaffected.
/// </summary>
internal static class DebianPackage
{
    /// <summary>The Debian revision of the package.</summary>
    private const string Revision = "1";

    public static string FileName(PackageContent content) => $"cpctl_{content.Version}-{Revision}_{content.Architecture.Name}.deb";

    /// <param name="folder">The output folder. <see cref="FileName"/> gives the package's name.</param>
    public static async Task<string> WriteAsync(PackageContent content, string folder, CancellationToken cancellationToken)
    {
        using var root = new ScratchFolder("cpctl-deb-");
        var prefix = root.PathOf("usr");
        new InstalledFiles(content) { ZshFunctions = "share/zsh/vendor-completions", WithLicence = false }.WriteTo(prefix);
        InstalledFiles.Write(Copyright(content), prefix, InstalledFiles.Documentation + "/copyright");
        InstalledFiles.Compress(
            System.Text.Encoding.UTF8.GetBytes(Changelog(content)),
            prefix,
            InstalledFiles.Documentation + "/changelog.Debian.gz"
        );
        InstalledFiles.Write(Overrides, prefix, "share/lintian/overrides/cpctl");
        InstalledFiles.SetModes(root.FullName);
        var sums = Sums(root.FullName);
        var glibc = await SharedLibraryNeeds.GlibcAsync(content.Program, cancellationToken);
        InstalledFiles.Write(sums, root.FullName, "DEBIAN/md5sums");
        InstalledFiles.Write(Control(content, glibc, SizeInKilobytes(prefix)), root.FullName, "DEBIAN/control");
        InstalledFiles.SetModes(root.PathOf("DEBIAN"));

        var target = Path.Combine(folder, FileName(content));
        // Use one thread for reproducibility: xz's block layout depends on the thread count.
        var build = new Command(
            "dpkg-deb",
            "--root-owner-group",
            content.IsCompressed ? "-Zxz" : "-Znone",
            "--threads-max=1",
            "--build",
            root.FullName,
            target
        )
        {
            Environment = content.Source.Environment,
        };
        await build.OutputAsync(cancellationToken);
        return target;
    }

    /// <summary>
    /// Renders the control file. OpenSSL is listed explicitly, because it is loaded at run time. The container runtime and nft are only
    /// recommended: only nodes need them, and they may come from elsewhere.
    /// </summary>
    private static string Control(PackageContent content, Version? glibc, long size) =>
        $"""
            Package: cpctl
            Version: {content.Version}-{Revision}
            Architecture: {content.Architecture.Name}
            Maintainer: {content.Source.Author}
            Installed-Size: {size}
            Depends: libc6{(glibc is null ? "" : $" (>= {glibc})")}, libssl3 | libssl3t64
            Recommends: ca-certificates, nftables, containerd | containerd.io
            Suggests: kubelet, kubectl
            Section: admin
            Priority: optional
            Description: Kubernetes control plane that runs itself
             One command brings up a control plane on a fresh machine and hands it over to
             static pods, which from then on look after certificates, etcd membership and
             every change of configuration. Other machines join with one command.
             .
             Installing, upgrading and removing this package changes the command alone,
             never a control plane that runs on the machine.

            """;

    private static string Copyright(PackageContent content) =>
        $"""
            Format: https://www.debian.org/doc/packaging-manuals/copyright-format/1.0/
            Upstream-Name: cpctl
            Comment: Built from commit {content.Source.Id}. What is compiled into the program besides has its licences in third-party-notices.gz.

            Files: *
            Copyright: {content.Source.Time.UtcDateTime.Year} the authors of cpctl
            License: Apache-2.0
             On Debian systems the text of the Apache License 2.0 is in /usr/share/common-licenses/Apache-2.0.

            """;

    private static string Changelog(PackageContent content) =>
        $"""
            cpctl ({content.Version}-{Revision}) stable; urgency=medium

              * Release {content.Version}: what changed is in changelog.gz.

             -- {content.Source.Author}  {content.Source.Time.UtcDateTime.ToString(
                "ddd, dd MMM yyyy HH:mm:ss '+0000'",
                CultureInfo.InvariantCulture
            )}

            """;

    private const string Overrides = """
        # Not made for Debian's own archive, where a first upload answers a request.
        cpctl: initial-upload-closes-no-bugs
        # .NET's runtime is compiled into the program, and with it the zlib and brotli that the runtime brings.
        cpctl: embedded-library

        """;

    private static string Sums(string root) =>
        string.Concat(
            Files(root)
                .Select(file => (file.FullName, Name: Path.GetRelativePath(root, file.FullName)))
                .OrderBy(file => file.Name, StringComparer.Ordinal)
                .Select(file => $"{Md5(file.FullName)}  {file.Name}\n")
        );

    // dpkg's format requires MD5. It only detects damaged files; the release's signature proves their origin.
#pragma warning disable CA5351
    private static string Md5(string path)
    {
        using var stream = File.OpenRead(path);
        return Convert.ToHexStringLower(MD5.HashData(stream));
    }
#pragma warning restore CA5351

    private static long SizeInKilobytes(string folder) => Files(folder).Sum(file => (file.Length + 1023) / 1024);

    private static IEnumerable<FileInfo> Files(string folder) =>
        new DirectoryInfo(folder).EnumerateFiles("*", SearchOption.AllDirectories).Where(file => file.LinkTarget is null);
}

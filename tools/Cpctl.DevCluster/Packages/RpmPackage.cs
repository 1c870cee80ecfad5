using Cpctl.DevCluster.Processes;

namespace Cpctl.DevCluster.Packages;

/// <summary>Writes the .rpm. Like the .deb it has no scripts. rpmbuild reads from the program which glibc it needs.</summary>
internal static class RpmPackage
{
    private const string Release = "1";

    public static string FileName(PackageContent content) => $"cpctl-{content.Version}-{Release}.{content.Architecture.Rpm}.rpm";

    /// <param name="folder">The output folder. <see cref="FileName"/> gives the package's name.</param>
    public static async Task<string> WriteAsync(PackageContent content, string folder, CancellationToken cancellationToken)
    {
        using var work = new ScratchFolder("cpctl-rpm-");
        var root = work.PathOf("root");
        new InstalledFiles(content).WriteTo(Path.Combine(root, "usr"));
        var spec = work.PathOf("cpctl.spec");
        await File.WriteAllTextAsync(spec, Spec(content, root), cancellationToken);
        var build = new Command(
            "rpmbuild",
            "-bb",
            "--quiet",
            "--target",
            content.Architecture.Rpm + "-linux",
            "--define",
            $"_topdir {work.FullName}/top",
            spec
        )
        {
            Environment = content.Source.Environment,
        };
        await build.OutputAsync(cancellationToken);
        var target = Path.Combine(folder, FileName(content));
        File.Move(Path.Combine(work.FullName, "top/RPMS", content.Architecture.Rpm, FileName(content)), target, overwrite: true);
        return target;
    }

    private static string Spec(PackageContent content, string root) =>
        $$"""
            %global debug_package %{nil}
            %global __os_install_post %{nil}
            %global _build_id_links none
            %global _buildhost cpctl
            %global use_source_date_epoch_as_buildtime 1
            %global clamp_mtime_to_source_date_epoch 1
            %global _binary_payload w19.zstdio
            Name: cpctl
            Version: {{content.Version}}
            Release: {{Release}}
            Summary: Kubernetes control plane that runs itself
            License: Apache-2.0
            Packager: {{content.Source.Author}}
            # OpenSSL is loaded at run time, so that the program itself does not tell.
            Requires: libssl.so.3()(64bit)
            Recommends: ca-certificates
            Recommends: nftables
            Recommends: containerd

            %description
            One command brings up a control plane on a fresh machine and hands it over to
            static pods, which from then on look after certificates, etcd membership and
            every change of configuration. Other machines join with one command.

            Installing, upgrading and removing this package changes the command alone,
            never a control plane that runs on the machine.

            %install
            cp -a {{root}}/. %{buildroot}/

            %files
            %defattr(-,root,root)
            {{string.Join('\n', Files(root))}}

            """;

    private static IEnumerable<string> Files(string root) =>
        new DirectoryInfo(root)
            .EnumerateFiles("*", SearchOption.AllDirectories)
            .Select(file => "/" + Path.GetRelativePath(root, file.FullName))
            .Order(StringComparer.Ordinal);
}

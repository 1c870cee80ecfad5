using Cpctl.NodeLocal;

namespace Cpctl.Machines.Service;

/// <summary>One package manager's commands for the kubelet package.</summary>
internal sealed record KubeletPackageCommands
{
    private static readonly KubeletPackageCommands[] All =
    [
        new()
        {
            Program = "/usr/bin/apt-get",
            Installed = ["dpkg-query", "--show", "--showformat=${db:Status-Status} ${Version}", "kubelet"],
            Held = ["dpkg-query", "--show", "--showformat=${db:Status-Want}", "kubelet"],
            HeldMark = "hold",
            Refresh = ["apt-get", "update"],
            Offered = ["apt-cache", "madison", "kubelet"],
            // Finish any interrupted installation first, because apt refuses to install anything else until then.
            Prepare = ["dpkg", "--force-confold", "--configure", "--pending"],
            Install = version =>
                [
                    "apt-get",
                    "install",
                    "--yes",
                    "--no-remove",
                    "--allow-downgrades",
                    "--allow-change-held-packages",
                    "--option=DPkg::Lock::Timeout=300",
                    "--option=DPkg::Options::=--force-confold",
                    $"kubelet={version}",
                ],
            Hold = ["apt-mark", "hold", "kubelet"],
            Unhold = ["apt-mark", "unhold", "kubelet"],
        },
        Dnf("dnf", "--disableexcludes=all", "/etc/dnf/plugins/versionlock.list"),
        Dnf("dnf5", "--setopt=disable_excludes=*", "/etc/dnf/versionlock.toml"),
    ];

    /// <summary>The path of the program whose presence selects these commands.</summary>
    public required string Program { get; init; }

    /// <summary>The command that prints "installed VERSION" for the installed kubelet package.</summary>
    public required string[] Installed { get; init; }

    /// <summary>The command that prints <see cref="HeldMark"/> if the kubelet package is held against upgrades.</summary>
    public required string[] Held { get; init; }

    public required string HeldMark { get; init; }

    public required string[] Refresh { get; init; }

    /// <summary>The command that lists the kubelet package's installable versions. Its output also contains other text.</summary>
    public required string[] Offered { get; init; }

    /// <summary>The command that clears anything that would block <see cref="Install"/>.</summary>
    public required string[] Prepare { get; init; }

    public required Func<string, string[]> Install { get; init; }

    public required string[] Hold { get; init; }

    public required string[] Unhold { get; init; }

    /// <summary>
    /// Selects the commands of the machine's package manager; null if it has neither apt nor dnf. If both dnf 4 and dnf 5 are installed, it
    /// selects the version that the <c>dnf</c> command starts, because each version ignores the other's version locks.
    /// </summary>
    public static KubeletPackageCommands? Of(NodePaths paths) =>
        All.Where(commands => File.Exists(paths.At(commands.Program)))
            .FirstOrDefault(commands => Path.GetFileName(new FileInfo(paths.At(commands.Program)).LinkTarget) != "dnf5");

    /// <param name="dnf">The program's name.</param>
    /// <param name="withoutExcludes">
    /// The option that disables dnf's excludes. It is needed because the repository file that kubernetes.io recommends excludes kubelet.
    /// </param>
    /// <param name="locks">The file in which versionlock keeps its entries.</param>
    private static KubeletPackageCommands Dnf(string dnf, string withoutExcludes, string locks) =>
        new()
        {
            Program = $"/usr/bin/{dnf}",
            Installed = ["rpm", "--query", "--queryformat=installed %{VERSION}-%{RELEASE}", "kubelet"],
            Held = ["grep", "-hs", "kubelet", locks],
            HeldMark = "kubelet",
            Refresh = [dnf, "--assumeyes", "--refresh", "makecache"],
            Offered = [dnf, withoutExcludes, "repoquery", "--queryformat=%{version}-%{release} ", "kubelet"],
            Prepare = [dnf, "versionlock", "delete", "kubelet"],
            Install = version => [dnf, "--assumeyes", withoutExcludes, "install", $"kubelet-{version}"],
            Hold = [dnf, "versionlock", "add", "kubelet"],
            Unhold = [dnf, "versionlock", "delete", "kubelet"],
        };
}

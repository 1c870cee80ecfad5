using Cpctl.NodeLocal;

namespace Cpctl.Machines.Service;

/// <summary>One package manager's commands for OS updates. Pure.</summary>
/// <param name="Refresh">The command that fetches the lists of the package sources.</param>
/// <param name="List">The command that lists the updates from the fetched lists. It leaves held packages out.</param>
/// <param name="Parse">Reads the output of <paramref name="List"/>.</param>
/// <param name="Install">Returns the command that installs the given updates.</param>
/// <param name="DownloadOnly">The option that makes the install command only download.</param>
internal sealed record OsUpdateCommands(
    string[] Refresh,
    string[] List,
    Func<string, IEnumerable<PackageUpdate>> Parse,
    Func<IEnumerable<PackageUpdate>, string[]> Install,
    string DownloadOnly
)
{
    private static readonly string[] AptInstall =
    [
        // Run apt with Ubuntu's needrestart suspended, because needrestart could restart this service and so kill apt.
        "env",
        "NEEDRESTART_SUSPEND=1",
        "apt-get",
        "install",
        "--yes",
        "--no-remove",
        "--option=DPkg::Lock::Timeout=300",
        "--option=DPkg::Options::=--force-confdef",
        "--option=DPkg::Options::=--force-confold",
    ];

    /// <summary>The commands that finish an interrupted installation.</summary>
    public string[][] Resume { get; private init; } = [];

    /// <summary>Whether an installation marks the named packages as manually installed, as apt does.</summary>
    public bool MarksAsManual { get; private init; }

    /// <summary>The command that exits with 1 and prints "Reboot is required" if so; null if only a marker file signals a reboot.</summary>
    public string[]? AskForReboot { get; private init; }

    /// <exception cref="MachineException">The machine has neither apt nor dnf.</exception>
    public static OsUpdateCommands Of(NodePaths paths, bool onlySecurity) =>
        KubeletPackageCommands.Of(paths) switch
        {
            null => throw new MachineException("updates need apt or dnf, and the machine has neither"),
            { Program: "/usr/bin/apt-get" } apt => Apt(onlySecurity) with
            {
                Resume = [apt.Prepare, [.. AptInstall, "--fix-broken"]],
                MarksAsManual = true,
            },
            var dnf => Dnf(Path.GetFileName(dnf.Program), onlySecurity),
        };

    private static OsUpdateCommands Apt(bool onlySecurity)
    {
        // The target release makes apt prefer a security update to a later version from another suite.
        string[] release = onlySecurity ? ["--target-release=/-security$/"] : [];
        return new(
            ["apt-get", "update", "--error-on=any"],
            ["apt-get", "upgrade", "--simulate", "--with-new-pkgs", .. release],
            output => HostCommandRunner.Lines(output).Select(line => OfApt(line, onlySecurity)).OfType<PackageUpdate>(),
            updates => [.. AptInstall, "--only-upgrade", .. release, .. updates.Select(update => $"{update.Name}={update.Version}")],
            "--download-only"
        );
    }

    /// <summary>Reads a line such as <c>Inst libc6 [2.36-9] (2.36-9+deb12u4 Debian-Security:12/stable-security [amd64])</c>.</summary>
    private static PackageUpdate? OfApt(string line, bool onlySecurity) =>
        line.Split(['(', ')']) is [var package, var offer, ..]
        && package.Split(' ') is ["Inst", var name, ..]
        && offer.Split(' ', 2) is [var version, var sources]
        && (!onlySecurity || sources.Contains("-security", StringComparison.Ordinal))
            ? new(name, version)
            : null;

    private static OsUpdateCommands Dnf(string dnf, bool onlySecurity)
    {
        string[] selection = onlySecurity ? ["--exclude=kubelet", "--security"] : ["--exclude=kubelet"];
        return new(
            [dnf, "--assumeyes", "--refresh", "makecache"],
            [dnf, "--quiet", "--cacheonly", "check-update", .. selection],
            OfDnf,
            _ => [dnf, "--assumeyes", "--setopt=metadata_expire=never", "upgrade", .. selection],
            "--downloadonly"
        )
        {
            AskForReboot = [dnf, "--cacheonly", "needs-restarting", "--reboothint"],
        };
    }

    /// <summary>Reads lines of NAME.ARCH, VERSION-RELEASE and repository. dnf may break a line, and indents the rest.</summary>
    private static IEnumerable<PackageUpdate> OfDnf(string output) =>
        output
            .Split("Obsoleting")[0]
            .Replace("\n ", " ", StringComparison.Ordinal)
            .Split('\n')
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(words => words is [var name, _, _] && name.Contains('.', StringComparison.Ordinal))
            .Select(words => new PackageUpdate(words[0], words[1]));
}

/// <summary>A package, and the version to which it would be updated.</summary>
internal sealed record PackageUpdate(string Name, string Version);

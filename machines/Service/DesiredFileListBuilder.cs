using System.Security.Cryptography;
using System.Text;
using Cpctl.Api.Contract.Resources;
using Cpctl.Machines.Configuration;
using Cpctl.NodeLocal;

namespace Cpctl.Machines.Service;

/// <summary>Translates a configuration into the files that one machine must have. Pure.</summary>
internal static class DesiredFileListBuilder
{
    public const string UnitsDirectory = "/etc/systemd/system";

    /// <summary>
    /// The path of cpctl's sysctl file. It is named to sort after the files of packages and of `cpctl preflight --fix`, so that it
    /// overrides them.
    /// </summary>
    public const string SysctlFile = "/etc/sysctl.d/zz-cpctl-pool.conf";

    public const string ModulesFile = "/etc/modules-load.d/cpctl-pool.conf";

    private const string Header = "# Written by cpctl from the node's NodePool.\n";

    /// <summary>chrony's configuration file and unit: first on Debian and Ubuntu, then on Fedora and its relatives.</summary>
    private static readonly (string Path, string Unit)[] Chrony =
    [
        ("/etc/chrony/chrony.conf", "chrony.service"),
        ("/etc/chrony.conf", "chronyd.service"),
    ];

    /// <param name="wanted">The configuration, including its Secrets.</param>
    /// <param name="own">Returns a file's text from before cpctl changed it; null when the machine had none.</param>
    /// <exception cref="MachineException">The configuration can't be applied to this machine.</exception>
    public static IReadOnlyList<DesiredFile> Of(MachineConfiguration wanted, Func<string, string?> own)
    {
        var spec = wanted.Spec;
        List<DesiredFile> files = [.. spec.Files.Select(file => Of(file, wanted)), .. spec.Units.SelectMany(Of)];
        if (spec.Sysctls.Count > 0)
            files.Add(Text(SysctlFile, Lines(spec.Sysctls.Select(sysctl => $"{sysctl.Key} = {sysctl.Value}"))));
        if (spec.KernelModules.Count > 0)
            files.Add(Text(ModulesFile, Lines(spec.KernelModules)));
        if (spec.TimeServers.Count > 0)
            files.Add(TimeServers(spec.TimeServers, own));
        if (spec.Containerd is { } containerd)
        {
            var text = ContainerdConfig.Merge(own(ContainerdConfig.Path), containerd);
            files.Add(Text(ContainerdConfig.Path, text) with { Mode = null, Effects = new([Systemd.Containerd], Reboot: true) });
        }

        return files.GroupBy(file => file.Path, StringComparer.Ordinal).FirstOrDefault(same => same.Count() > 1) is { } twice
            ? throw new MachineException($"two settings write {twice.Key}")
            : files;
    }

    /// <summary>
    /// Fingerprints the part of a file that takes effect only at boot. For containerd that is the cgroup driver; a restart does the rest.
    /// </summary>
    /// <param name="content">The file's content; null if the file does not exist.</param>
    public static string BootPart(string path, byte[]? content) =>
        path == ContainerdConfig.Path ? ContainerdConfig.HasSystemdCgroups(Encoding.UTF8.GetString(content ?? [])).ToString()
        : content is null ? "(absent)"
        : Convert.ToHexStringLower(SHA256.HashData(content));

    private static DesiredFile Of(MachineFileSpec file, MachineConfiguration wanted) =>
        new(
            file.Path,
            file.Content is { } text ? Encoding.UTF8.GetBytes(text) : wanted.Secrets[file.Path],
            file.Mode is { } octal ? (UnixFileMode)Convert.ToInt32(octal, 8)
                : file.Secret is null ? FileModes.Public
                : FileModes.Secret,
            file.Owner,
            new(file.Restart, file.Reboot)
        );

    private static IEnumerable<DesiredFile> Of(SystemdUnitSpec unit)
    {
        if (unit.Content is { } content)
            yield return Text($"{UnitsDirectory}/{unit.Name}", content, unit.Name);
        foreach (var (name, text) in unit.DropIns)
            yield return Text($"{UnitsDirectory}/{unit.Name}.d/{name}", text, unit.Name);
    }

    private static DesiredFile TimeServers(IReadOnlyList<string> servers, Func<string, string?> own)
    {
        foreach (var (path, unit) in Chrony)
        {
            if (own(path) is not { } text)
                continue;

            var rest = text.TrimEnd()
                .Split('\n')
                .Where(line => line.TrimStart().Split(' ', '\t')[0] is not ("server" or "pool" or "sourcedir"));
            return Text(path, Lines(servers.Select(server => $"server {server} iburst").Concat(rest)), unit);
        }

        const string timesyncd = "systemd-timesyncd.service";
        return own($"/lib/systemd/system/{timesyncd}") is null
            ? throw new MachineException("time servers need chrony or systemd-timesyncd, and the machine has neither")
            : Text(
                "/etc/systemd/timesyncd.conf.d/zz-cpctl-pool.conf",
                Lines(["[Time]", "NTP=", $"NTP={string.Join(' ', servers)}"]),
                timesyncd
            );
    }

    private static DesiredFile Text(string path, string text, params string[] restart) =>
        new(path, Encoding.UTF8.GetBytes(text), FileModes.Public, Owner: null, new(restart, Reboot: false));

    private static string Lines(IEnumerable<string> lines) => $"{Header}{string.Join('\n', lines)}\n";
}

/// <param name="Path">An absolute path.</param>
/// <param name="Mode">The file's permissions; null keeps those of the existing file, because that file may contain passwords.</param>
/// <param name="Owner">user:group; null for the service's user, root.</param>
/// <param name="Effects">The restarts or reboot that a change requires.</param>
internal sealed record DesiredFile(string Path, byte[] Content, UnixFileMode? Mode, string? Owner, FileChangeRestartPolicy Effects);

/// <summary>The unit restarts or the reboot that a changed file needs to take effect.</summary>
/// <param name="Restart">The units to restart.</param>
/// <param name="Reboot">A reboot is required if the file's <see cref="DesiredFileListBuilder.BootPart"/> changes.</param>
internal sealed record FileChangeRestartPolicy(IReadOnlyList<string> Restart, bool Reboot)
{
    public bool IsSame(FileChangeRestartPolicy? other) =>
        other is not null && Reboot == other.Reboot && Restart.SequenceEqual(other.Restart, StringComparer.Ordinal);
}

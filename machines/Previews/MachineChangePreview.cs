using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Machines.Configuration;
using Cpctl.Machines.Service;

namespace Cpctl.Machines.Previews;

/// <summary>Predicts what a changed configuration would do to a machine, by comparing the old and new spec's files. Pure.</summary>
internal static class MachineChangePreview
{
    /// <summary>The files and units that the change would remove from the machine.</summary>
    public static IEnumerable<string> Removed(MachineSpec? present, MachineSpec? wanted) =>
        Parts(present).Except(Parts(wanted), StringComparer.Ordinal);

    /// <summary>Describes the changes to the machine, with one clause for each kind.</summary>
    public static IEnumerable<string> Changes(MachineSpec? present, MachineSpec? wanted)
    {
        var (before, after) = (Files(present), Files(wanted));
        var written = after.Values.Where(file => !IsSame(file, before.GetValueOrDefault(file.Path))).ToList();
        var effects = written.Concat(before.Values.Where(file => !after.ContainsKey(file.Path))).Select(file => file.Effects).ToList();
        var restarts = effects.SelectMany(effect => effect.Restart).Distinct(StringComparer.Ordinal).ToList();
        var (containerd, next) = (present?.Containerd, wanted?.Containerd);
        if (containerd != next)
            restarts.Add(Systemd.Containerd);

        if (written.Count > 0)
            yield return $"cpctl writes {NameList.Of(written.Select(file => file.Path))}";
        if (restarts.Count > 0)
            yield return $"cpctl restarts {NameList.Of(restarts)}";
        if (wanted?.Updates is { } updates && updates.Installs() && updates.Automatic != present?.Updates?.Automatic)
            yield return $"each node with pending updates ({updates.Automatic}) is drained, installs them, and reboots if they need it";
        if (effects.Exists(effect => effect.Reboot))
            yield return "each node is drained and rebooted";
        else if (containerd?.CgroupDriver != next?.CgroupDriver || HasCgroupDriver(containerd) || HasCgroupDriver(next))
            yield return "each node is drained and rebooted if containerd's cgroup driver changes on it";

        bool HasCgroupDriver(ContainerdSpec? spec) =>
            containerd != next && spec?.Config?.Contains("SystemdCgroup", StringComparison.Ordinal) == true;
    }

    private static IEnumerable<string> Parts(MachineSpec? spec) =>
        [
            .. Files(spec).Keys.Select(path => $"the pool's file {path}"),
            .. (spec?.Units ?? []).Select(unit => $"the pool's unit {unit.Name}"),
            .. (spec?.Sysctls.Keys ?? []).Select(name => $"the pool's value of sysctl {name}"),
            .. spec is { TimeServers.Count: > 0 } ? ["the pool's time servers"] : Array.Empty<string>(),
            .. spec is { Containerd: not null } ? ["the pool's settings of containerd"] : Array.Empty<string>(),
        ];

    private static bool IsSame(DesiredFile file, DesiredFile? other) =>
        other is not null && file.Content.AsSpan().SequenceEqual(other.Content);

    /// <summary>
    /// The files that a machine spec produces, by path, without machine-specific content. A file from a Secret has the Secret's name and
    /// key in place of its content. If an invalid pool sets a path twice, the first setting wins.
    /// </summary>
    private static Dictionary<string, DesiredFile> Files(MachineSpec? spec) =>
        (spec is null ? [] : Settings(spec))
            .SelectMany(setting => DesiredFileListBuilder.Of(new MachineConfiguration { Spec = setting }, _ => null))
            .DistinctBy(file => file.Path, StringComparer.Ordinal)
            .ToDictionary(file => file.Path, StringComparer.Ordinal);

    private static IEnumerable<MachineSpec> Settings(MachineSpec spec) =>
        [
            .. spec.Files.Select(file => new MachineSpec
            {
                Files = [file with { Content = file.Content ?? $"{file.Secret}", Mode = null }],
            }),
            .. spec.Units.Select(unit => new MachineSpec { Units = [unit] }),
            new() { Sysctls = spec.Sysctls.OrderBy(sysctl => sysctl.Key, StringComparer.Ordinal).ToDictionary(StringComparer.Ordinal) },
            new() { KernelModules = spec.KernelModules },
        ];
}

using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Machines.Configuration;
using Cpctl.Machines.Service;
using Cpctl.NodeLocal;

namespace Cpctl.Machines.Pools;

/// <summary>Validates the rules for NodePool.spec.machine that the schema can't express. Pure.</summary>
internal static partial class MachineSpecValidator
{
    /// <summary>
    /// The size limit of a pool's spec.machine. Each ControlPlaneNode of the pool holds a copy, and every operator keeps them all in
    /// memory.
    /// </summary>
    private const int MostBytes = 256 * 1024;

    private const string Field = "spec.machine";

    private static readonly NodePaths Paths = new();

    /// <summary>Paths that cpctl or the system manages, each with the remedy for the error message.</summary>
    private static readonly (string Path, string Remedy)[] Reserved =
    [
        (Paths.KubernetesDirectory, "Use extraFiles of the component, or another path."),
        (Paths.StateDirectory, "Choose another path."),
        (Paths.EtcdDataDirectory, "Choose another path."),
        (Paths.KubeletConfigFile, "Use spec.kubelet."),
        (Paths.KubeletEnvironmentFile, "Use spec.kubelet."),
        (Paths.KubeletPkiDirectory, "Choose another path."),
        (Paths.RegistryCredentialsFile, "Use the Secret registry-credentials."),
        (Paths.RegistryHostsDirectory, "Use spec.registries."),
        (ContainerdConfig.Path, $"Use {Field}.containerd."),
        (DesiredFileListBuilder.UnitsDirectory, $"Use {Field}.units."),
        (DesiredFileListBuilder.SysctlFile, $"Use {Field}.sysctls."),
        (DesiredFileListBuilder.ModulesFile, $"Use {Field}.kernelModules."),
        ("/proc", $"Use {Field}.sysctls."),
        ("/sys", "Write it from a unit."),
        ("/dev", "Choose another path."),
        ("/run", "Choose a path that outlives a reboot."),
        ("/var/run", "Choose a path that outlives a reboot."),
    ];

    /// <param name="pool">The pool's spec.</param>
    /// <param name="secrets">The existing Secrets that the pool references, by name.</param>
    public static IEnumerable<ConfigProblem> Check(NodePoolSpec pool, IReadOnlyDictionary<string, Secret> secrets) =>
        pool.Machine is not { } machine
            ? []
            : machine
                .Sysctls.Select(sysctl => Sysctl(sysctl.Key, sysctl.Value))
                .Concat(machine.Files.Select((file, i) => File($"{Field}.files[{i}]", file, secrets)))
                .Concat(machine.Units.Select((unit, i) => Unit($"{Field}.units[{i}]", unit)))
                .Concat(ControlPlaneRules.CheckWindows($"{Field}.updates.windows", machine.Updates?.Windows ?? []))
                .Append(Containerd(machine.Containerd))
                .Append(Size(machine, secrets))
                .OfType<ConfigProblem>();

    private static ConfigProblem? Sysctl(string name, string value) =>
        !SysctlName().IsMatch(name)
            ? new(
                $"{Field}.sysctls.{name}",
                "is no name of a kernel parameter",
                "names are words with dots between them",
                "Write it as `sysctl -a` shows it."
            )
        : value.Any(letter => letter != '\t' && char.IsControl(letter))
            ? new($"{Field}.sysctls.{name}", "contains a line break", "a value is one line", "Remove it.")
        : null;

    private static ConfigProblem? File(string field, MachineFileSpec file, IReadOnlyDictionary<string, Secret> secrets)
    {
        if (Path.GetFullPath(file.Path) != file.Path)
            return new($"{field}.path", "contains . or ..", "a file has one path", $"Write {Path.GetFullPath(file.Path)}.");

        if (Array.Find(Reserved, one => $"{file.Path}/".StartsWith($"{one.Path}/", StringComparison.Ordinal)) is ({ } reserved, var remedy))
            return new($"{field}.path", $"{reserved} is reserved", "cpctl or the system writes there", remedy);

        if ((file.Content is null) == (file.Secret is null))
            return new(field, "needs either content or secret", "a file has one source", "Set exactly one of them.");

        if (file.Restart.FirstOrDefault(IsOwnUnit) is { } unit)
            return new($"{field}.restart", $"names {unit}", "cpctl's units apply and undo the configuration", "Remove it.");

        if (file.Secret is not { } source || MachineSecretCache.Content(source, secrets) is not null)
            return null;

        var lack = secrets.ContainsKey(source.Name) ? $"has no key {source.Key}" : "does not exist";
        return new(
            $"{field}.secret",
            $"Secret {WellKnownNames.SystemNamespace}/{source.Name} {lack}",
            $"{file.Path} comes from it",
            "Create it, or correct the name."
        );
    }

    private static bool IsOwnUnit(string name) => name.StartsWith("cpctl-", StringComparison.Ordinal);

    private static ConfigProblem? Unit(string field, SystemdUnitSpec unit) =>
        IsOwnUnit(unit.Name)
            ? new($"{field}.name", "begins with cpctl-", "these units undo a configuration that fails", "Choose another name.")
        : unit is { Name: Systemd.Kubelet or Systemd.Containerd } and ({ State: not null } or { Content: not null })
            ? new(field, $"sets the state or content of {unit.Name}", "the node does not work without this unit", "Use only dropIns.")
        : unit.DropIns.Keys.FirstOrDefault(name => !DropInName().IsMatch(name) || name.Contains("cpctl", StringComparison.Ordinal))
            is { } name
            ? new(
                $"{field}.dropIns.{name}",
                "can't be the name of a drop-in",
                "names end in .conf, and those with cpctl are reserved",
                "Choose a name such as 10-proxy.conf."
            )
        : null;

    private static ConfigProblem? Containerd(ContainerdSpec? containerd) =>
        containerd?.Config is { } text && ContainerdConfig.Problem(text) is { } problem
            ? new($"{Field}.containerd.config", "is not TOML", problem, "Correct it.")
            : null;

    private static ConfigProblem? Size(MachineSpec machine, IReadOnlyDictionary<string, Secret> secrets) =>
        new MachineConfiguration { Spec = machine, Secrets = MachineSecretCache.Files(machine, secrets) }
            .Write()
            .Length > MostBytes
            ? new(Field, "is larger than 256 KiB with its Secrets", "every node's object holds a copy", "Let a unit download large files.")
            : null;

    /// <summary>Matches a sysctl name. As in sysctl(8), a dot in a network interface's name is written as a slash.</summary>
    [GeneratedRegex(@"^[a-z0-9_]+(\.[A-Za-z0-9_-]+(/[A-Za-z0-9_-]+)*)+\z", RegexOptions.ExplicitCapture, RegexTimeout.Milliseconds)]
    private static partial Regex SysctlName();

    [GeneratedRegex(@"^[A-Za-z0-9][A-Za-z0-9._-]*\.conf\z", RegexOptions.None, RegexTimeout.Milliseconds)]
    private static partial Regex DropInName();
}

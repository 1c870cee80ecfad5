using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Machines.Configuration;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Machines.Pools;

/// <summary>Describes a node's machine configuration for <c>cpctl node describe</c>. Pure.</summary>
internal static class MachineConfigDescriber
{
    /// <summary>Each setting that is assigned to the node. Never includes the content of a file.</summary>
    public static IReadOnlyList<SettingOrigin> Settings(ControlPlaneNodeSpec node)
    {
        if (node.PoolMachine is not { } given || MachineConfiguration.Read(given) is not { Spec: var spec } configuration)
            return [];

        (string Name, string? Value)[] settings =
        [
            .. spec.Sysctls.Select(sysctl => ($"sysctl {sysctl.Key}", (string?)sysctl.Value)),
            ("kernel modules", string.Join(", ", spec.KernelModules)),
            .. spec.Files.Select(file =>
                ($"file {file.Path}", (string?)(file.Secret is { } secret ? $"Secret {secret.Name}, key {secret.Key}" : "text"))
            ),
            .. spec.Units.Select(unit => ($"unit {unit.Name}", (string?)string.Join(", ", unit.DropIns.Keys.Prepend(unit.WantedState())))),
            ("time servers", string.Join(", ", spec.TimeServers)),
            ("containerd sandbox image", spec.Containerd?.SandboxImage),
            ("containerd cgroup driver", spec.Containerd?.CgroupDriver),
            ("containerd config", spec.Containerd?.Config is null ? null : "text"),
            ("updates", spec.Updates?.Automatic),
            ("package kubelet", configuration.KubeletPackage),
            ("staged kubelet", configuration.StagedKubelet),
        ];
        var from = node.Pool is { } pool ? $"NodePool {pool}" : "ControlPlane";
        return
        [
            .. settings
                .Where(setting => !string.IsNullOrEmpty(setting.Value))
                .Select(setting => new SettingOrigin(setting.Name, setting.Value!, from)),
        ];
    }

    /// <summary>Changes in progress and problems on the machine, one per line.</summary>
    public static IEnumerable<string> Notes(ControlPlaneNode node)
    {
        var machine = node.Status?.Machine;
        var what = MachineConfiguration.Split(MachineConfigProgress.Given(node)).Update is null ? "machine configuration" : "update";
        if (MachineConfigProgress.Phase(node) is not MachinePhases.Applied and var phase)
            yield return $"its {what} is {phase}{(machine?.Message is { } message ? $": {message}" : "")}";
        if (machine?.Updates is { } updates)
            yield return Summary(updates);
        if (machine?.Updates?.Problem is { } problem)
            yield return $"its check for updates failed: {problem}";
        if (machine?.Updates?.Failure is { } failure && failure != machine.Message)
            yield return $"its last update failed: {failure}";
        foreach (var drift in machine?.Drift ?? [])
            yield return $"drift: {drift}";
        if (machine?.Corrected is { } corrected)
            yield return $"drift was corrected at {corrected}";
        if (DrainProgress.Of(node) is { } progress)
            yield return progress;
    }

    private static string Summary(MachineUpdatesStatus updates) =>
        $"kernel {updates.Kernel ?? "unknown"}; pending reboot: {(updates.RebootPending ? "yes" : "no")}; pending updates: "
        + updates.Pending switch
        {
            null => "unknown",
            0 => "none",
            _ => updates.Packages,
        };
}

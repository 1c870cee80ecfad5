using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// Checks the cgroup controllers with which the kubelet limits pods, and that the kubelet accepts the machine's cgroup version.
/// </summary>
internal static class CgroupsCheck
{
    private static readonly string[] Needed = ["cpu", "cpuset", "memory", "pids"];

    /// <summary>The first Kubernetes version in which the kubelet's failCgroupV1 defaults to true.</summary>
    private static readonly ReleaseVersion FailsOnVersion1 = new(1, SupportedReleases.NeedsCgroup2SinceKubernetesMinor, 0);

    public static PreflightCheck Definition { get; } =
        new(
            "cgroups",
            Severity.Error,
            "the cgroup controllers cpu, cpuset, memory and pids are available; for Kubernetes 1.35 and later, with cgroup version 2",
            Run
        );

    private static IEnumerable<Finding> Run(PreflightInput subject, PreflightMachine machine)
    {
        var missing = Needed.Except(machine.Host.CgroupControllers).ToList();
        if (missing.Count > 0)
        {
            yield return Finding.Warning(
                $"cgroup controllers are missing: {string.Join(", ", missing)}",
                "Mount the cgroup file system, or enable the controllers on the kernel command line (cgroup_enable=memory)."
            );
        }

        var mount = subject.Paths.At("sys/fs/cgroup");
        var isVersion1 = Directory.Exists(mount) && !File.Exists(Path.Combine(mount, "cgroup.controllers"));
        var fails = (subject.Spec?.Kubelet?.Configuration?["failCgroupV1"] as JsonValue)?.GetValue<bool>()
            ?? (ReleaseVersion.TryParse(subject.KubernetesVersion) is { } version && version >= FailsOnVersion1);
        if (isVersion1 && fails)
        {
            yield return Finding.Error(
                $"the machine uses cgroup version 1, with which the kubelet of {subject.KubernetesVersion} does not start",
                "Boot with systemd.unified_cgroup_hierarchy=1 on the kernel command line, or set spec.kubelet.failCgroupV1 to false."
            );
        }
    }
}

using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// Checks that the kubelet and the runtime use the same cgroup driver. Otherwise the kubelet and systemd expect containers in different
/// cgroups, and kill them.
/// </summary>
internal static class CgroupDriverCheck
{
    /// <summary>
    /// The first kubelet version that takes the cgroup driver from the runtime. containerd supports that since version 2.
    /// </summary>
    private static readonly ReleaseVersion AsksTheRuntime = new(1, 31, 0);

    private const string Assumed = " Change nothing if the machine joins a cluster whose spec.kubelet.cgroupDriver is cgroupfs.";

    public static PreflightCheck Definition { get; } =
        new(
            "cgroup-driver",
            Severity.Error,
            "containerd and the kubelet use the same cgroup driver. If they differ, the control plane's containers restart again and again",
            RunAsync
        );

    private static async Task<IReadOnlyList<Finding>> RunAsync(PreflightInput subject, PreflightMachine machine, CancellationToken token)
    {
        if ((await machine.Cri.SettingsAsync(token)).UsesSystemdCgroups is not { } runtimeUsesSystemd)
            return [];
        var isOld = (await machine.Cri.VersionAsync(token)).IsContainerd1;
        var kubelet = (subject.Spec?.Kubelet?.Configuration?["cgroupDriver"] as JsonValue)?.GetValue<string>() ?? "systemd";
        var findings = Decide(kubelet, runtimeUsesSystemd, isOld, ReleaseVersion.TryParse(subject.KubernetesVersion));
        return subject.Spec is null ? [.. findings.Select(finding => finding with { Remedy = finding.Remedy + Assumed })] : findings;
    }

    /// <param name="kubelet">The driver that the kubelet is configured for.</param>
    /// <param name="runtimeUsesSystemd">False for cgroupfs.</param>
    /// <param name="runtimeIsOld">True for containerd 1, which does not report its driver to the kubelet.</param>
    /// <param name="version">The Kubernetes version; null in a join, where it is not known yet.</param>
    internal static IReadOnlyList<Finding> Decide(string kubelet, bool runtimeUsesSystemd, bool runtimeIsOld, ReleaseVersion? version)
    {
        var runtime = runtimeUsesSystemd ? "systemd" : "cgroupfs";
        if (kubelet == runtime || (!runtimeIsOld && (version is null || version >= AsksTheRuntime)))
            return [];
        return
        [
            Finding.Error(
                $"containerd uses the cgroup driver {runtime}, and the kubelet {kubelet}",
                kubelet == "systemd"
                    ? "Write containerd's complete configuration: "
                        + "containerd config default > /etc/containerd/config.toml (keep your own changes). In it, set "
                        + "SystemdCgroup = true for runc. Then run: systemctl restart containerd."
                    : "Set SystemdCgroup = false for runc in /etc/containerd/config.toml, and run: systemctl restart containerd. "
                        + "Or, if the cluster has no nodes yet, remove cgroupDriver from spec.kubelet: cpctl then sets systemd."
            ),
        ];
    }
}

using Cpctl.Api.Contract.Checks;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// Finds other Kubernetes distributions that bring their own kubelet. Even a stopped one takes the ports at the next boot.
/// </summary>
internal static class OtherKubernetesDistroCheck
{
    /// <summary>Each distribution with the unit file that reveals it and the command that removes it.</summary>
    private static readonly (string Name, string Unit, string Removal)[] Known =
    [
        ("k3s", "etc/systemd/system/k3s.service", "/usr/local/bin/k3s-uninstall.sh"),
        ("k3s", "etc/systemd/system/k3s-agent.service", "/usr/local/bin/k3s-agent-uninstall.sh"),
        ("RKE2", "usr/local/lib/systemd/system/rke2-server.service", "/usr/local/bin/rke2-uninstall.sh"),
        ("RKE2", "usr/lib/systemd/system/rke2-server.service", "/usr/bin/rke2-uninstall.sh"),
        ("k0s", "etc/systemd/system/k0scontroller.service", "k0s stop && k0s reset"),
        ("k0s", "etc/systemd/system/k0sworker.service", "k0s stop && k0s reset"),
        ("MicroK8s", "etc/systemd/system/snap.microk8s.daemon-kubelite.service", "snap remove --purge microk8s"),
    ];

    public static PreflightCheck Definition { get; } =
        new(
            "other-kubernetes",
            Severity.Error,
            "k3s, RKE2, k0s and MicroK8s are not installed: they would use the same ports after the next boot",
            Run
        );

    private static IEnumerable<Finding> Run(PreflightInput subject, PreflightMachine machine) =>
        from other in Known
        where File.Exists(subject.Paths.At(other.Unit))
        select Finding.Error(
            $"{other.Name} is installed (/{other.Unit}): it uses the same ports, at the latest after the next boot",
            $"If nobody needs it, remove it with everything in it: {other.Removal}."
        );
}

using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>Checks that a usable container runtime answers over CRI v1. The kubelet and the agent both depend on it.</summary>
internal static class ContainerRuntimeCheck
{
    public static PreflightCheck Definition { get; } =
        new("runtime", Severity.Error, "containerd runs, supports CRI v1 (1.6 or later), and is configured to start pods", RunAsync)
        {
            IsForAdoption = true,
        };

    private static async Task<IReadOnlyList<Finding>> RunAsync(PreflightInput subject, PreflightMachine machine, CancellationToken token)
    {
        var socket = subject.Paths.RuntimeSocket;
        if (!Path.Exists(socket))
        {
            return
            [
                Finding.Error(
                    $"containerd is not available: there is no socket at {socket}",
                    "Install and start containerd, 1.6 or newer, with your package manager. "
                        + "If the runtime listens elsewhere, add --cri-socket."
                ),
            ];
        }

        // Skip the query unless cpctl runs as root, because only root can use the container runtime's socket.
        if (!machine.Host.IsRoot)
            return [];
        try
        {
            var version = await machine.Cri.VersionAsync(token);
            if ((await machine.Cri.SettingsAsync(token)).RuntimeWithoutType is { } runtime)
                return [WithoutType(runtime)];

            // Skip the slow `kubelet --version` if the cluster's version supports containerd 1: the kubelet can't be newer than that.
            var isOlder =
                ReleaseVersion.TryParse(subject.KubernetesVersion)?.Minor < SupportedReleases.NeedsContainerd2SinceKubernetesMinor;
            return version.IsContainerd1 && !isOlder && await machine.KubeletVersionAsync(token) is { } kubelet
                ? TooOld(version.RuntimeVersion, kubelet)
                : [];
        }
        catch (CriException e)
        {
            return
            [
                Finding.Error(
                    $"containerd does not answer CRI v1: {e.Message}",
                    "Check `systemctl status containerd`. Version 1.6 or newer is required, "
                        + "and disabled_plugins in /etc/containerd/config.toml must not contain the CRI plugin."
                ),
            ];
        }
    }

    internal static IReadOnlyList<Finding> TooOld(string containerd, string kubelet) =>
        ReleaseVersion.TryParse(kubelet) is { Minor: >= SupportedReleases.NeedsContainerd2SinceKubernetesMinor }
            ?
            [
                Finding.Error(
                    $"containerd {containerd} is too old for the kubelet ({kubelet})",
                    "Install containerd 2.0 or newer. Kubernetes no longer supports containerd 1 in this release."
                ),
            ]
            : [];

    /// <summary>
    /// The finding for a containerd runtime without runtime_type. A runtime table in the configuration replaces the default table, so this
    /// often happens when a user sets only SystemdCgroup there.
    /// </summary>
    private static Finding WithoutType(string runtime) =>
        Finding.Error(
            $"containerd can't start pods: its configuration has no runtime_type for {runtime}",
            $"In /etc/containerd/config.toml, add runtime_type = \"io.containerd.runc.v2\" to the table of {runtime}, above its options. "
                + "Or write the complete "
                + "configuration: containerd config default > /etc/containerd/config.toml (keep your own changes). "
                + "Then run: systemctl restart containerd."
        );
}

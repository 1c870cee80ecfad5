using System.Text.Json.Nodes;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Machines;

/// <summary>
/// Simulates a distribution's kubelet that is already enabled and running with its own settings before cpctl is installed.
/// </summary>
internal static class PackagedKubelet
{
    private const string Settings = "/etc/default/kubelet.yaml";

    /// <summary>The systemd drop-in of the simulated kubelet, which shadows that of kubeadm's package.</summary>
    private const string DropIn = "/etc/systemd/system/kubelet.service.d/10-kubeadm.conf";

    /// <summary>Enables and starts the kubelet, and waits until it is healthy.</summary>
    /// <param name="kubeconfig">The cluster that it serves; null for none.</param>
    public static async Task RunAsync(Node node, string? kubeconfig = null)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var version = (await node.BashAsync("kubelet --version")).Trim().Split(' ')[^1];
        var settings = KubeletSettings.For(version);
        settings["apiVersion"] = "kubelet.config.k8s.io/v1beta1";
        settings["kind"] = "KubeletConfiguration";
        settings["authentication"] = new JsonObject { ["webhook"] = new JsonObject { ["enabled"] = false } };
        settings["authorization"] = new JsonObject { ["mode"] = "AlwaysAllow" };
        await node.WriteFileAsync(Settings, settings.ToJsonString(), cancellationToken);
        var runtime = int.Parse(version.Split('.')[1]) < 27 ? " --container-runtime=remote" : "";
        var cluster = kubeconfig is null ? "" : $" --kubeconfig={kubeconfig}";
        await node.WriteFileAsync(
            DropIn,
            $"[Service]\nExecStart=\nExecStart=/usr/bin/kubelet --config={Settings} --container-runtime-endpoint=unix:///run/containerd/containerd.sock{runtime}{cluster}\n",
            cancellationToken
        );
        await node.BashAsync("systemctl daemon-reload; systemctl enable --now kubelet");
        await node.BashAsync(
            "for i in $(seq 300); do curl -sf http://127.0.0.1:10248/healthz >/dev/null && exit 0; sleep 0.2; done; journalctl -u kubelet | tail -20 >&2; exit 1"
        );
    }

    /// <summary>Removes the kubelet's systemd units, so that only its binary remains.</summary>
    public static Task RemoveUnitsAsync(Node node) =>
        node.BashAsync(
            "systemctl disable --now kubelet; rm -r /lib/systemd/system/kubelet.service* /etc/systemd/system/kubelet.service.d; systemctl daemon-reload"
        );
}

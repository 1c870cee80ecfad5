using System.Net;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.Bootstrap.Preflight;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Kubelets;

namespace Cpctl.Adoption.Doctor;

/// <summary>Reads the state of this machine, which may be a worker: its kubelet, its addresses, and preflight's findings.</summary>
/// <param name="kubeadm">Null on a cpctl node.</param>
internal sealed class MachineObserver(NodeServices services, KubeadmNode? kubeadm)
{
    private const int KubeletPort = 10250;

    public async Task<MachineFacts> ObserveAsync(string name, CancellationToken cancellationToken)
    {
        var (host, own) = (services.Host, NodeIdentity.TryLoad(services.Paths));
        var kubelet = kubeadm?.Kubelet ?? RunningKubelet.TryRead(services.Paths, host);
        string?[] configured =
        [
            own?.Addresses,
            // With a cloud provider, --node-ip may be an address that no interface has.
            kubelet?.Flags.Contains("cloud-provider") == false
                ? kubelet.Flags["node-ip"].LastOrDefault()
                : null,
            kubeadm?.ApiServer?.Flag("bind-address"),
            kubeadm?.Etcd?.Flag("listen-peer-urls"),
            kubeadm?.Etcd?.Flag("listen-client-urls"),
        ];
        var subject = new PreflightInput
        {
            Paths = kubeadm is null ? services.Paths : services.Paths.WithRuntime(kubeadm.RuntimeSocket),
            NodeName = name,
            NodeIp = own?.Ip ?? host.PrimaryAddress?.ToString() ?? "",
            SecondIp = own?.SecondIp,
            IsWorker = own is null ? kubeadm?.ApiServer is null : own.Role != NodeRole.ControlPlane,

            // Take the version from the API server's image, so that the runtime check need not run the slow `kubelet --version`.
            KubernetesVersion = StaticPodManifestFile.PodOf(StaticPodManifestFile.ReadAll(services.Paths), ComponentNames.ApiServer)
                is { } server
                ? ImageTag.Version(server.Image)?.ToString()
                : null,
            Spec = new ControlPlaneSpec { Kubelet = new KubeletSpec { Configuration = kubelet?.Configuration } },
            KubeletFailsOnSwap = kubelet?.Configuration?["failSwapOn"]?.ToString() != "false",
        };
        using var cri = new CriClient(subject.Paths.RuntimeSocket, services.Time);
        var report = await PreflightRunner.OfRunningNode(host, cri, services.Time).RunAsync(subject, cancellationToken);

        // Only a kubelet with dockershim has --network-plugin. It needs no CRI socket.
        var usesDocker = kubelet?.Flags.Contains("network-plugin") == true;
        return new(
            await KubeletProblemAsync(cancellationToken),
            [.. configured.SelectMany(Addresses).Distinct().Except(host.Addresses)],
            [.. report.Findings.Where(finding => !usesDocker || finding.Check != "runtime")]
        );
    }

    /// <summary>Says why the kubelet is down; null if it serves. A process is no proof, because systemd restarts one that exits.</summary>
    public async Task<string?> KubeletProblemAsync(CancellationToken cancellationToken)
    {
        var (host, processes) = (services.Host, services.Host.FindProcesses("kubelet"));
        if (processes.Count > 0 && host.ListeningPorts().Any(port => port.Port == KubeletPort || processes.Any(port.IsOwnedBy)))
            return null;
        var exit = await new UnitJournal(host, KubeletUnits.Kubelet).LastExitAsync(cancellationToken);
        return exit is null ? "the kubelet does not run" : $"the kubelet does not run; it last failed with: {exit}";
    }

    /// <summary>Returns the specific addresses in a comma-separated list of addresses or URLs.</summary>
    private static IEnumerable<IPAddress> Addresses(string? list) =>
        (list ?? "")
            .Split(',')
            .Select(one => Uri.TryCreate(one, UriKind.Absolute, out var url) && url.Host.Length > 0 ? url.IdnHost : one)
            .Select(one => IPAddress.TryParse(one, out var address) ? address : IPAddress.Any)
            .Where(one => !IPAddress.IsLoopback(one) && !one.Equals(IPAddress.Any) && !one.Equals(IPAddress.IPv6Any));
}

using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.Etcd.Client;
using Cpctl.NodeLocal.Host;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Adoption.Nodes;

/// <summary>Decides whether cpctl's pod can stand in for a node's etcd service, and tells the user what happens to the service.</summary>
internal static class SystemdEtcdAdoptionRules
{
    /// <summary>The etcd flags that would make a member that is not yet adopted reject the certificates that cpctl issues.</summary>
    private static readonly string[] NameFilters = ["peer-cert-allowed-cn", "peer-cert-allowed-hostname", "client-cert-allowed-hostname"];

    /// <summary>Lists what blocks the adoption of the node's etcd service; empty if the node has none.</summary>
    public static IEnumerable<string> Problems(KubeadmNode node, string ip)
    {
        if (node.EtcdService is not { Unit: var unit, User: var user, Pod: var etcd })
            yield break;

        if (File.Exists(node.Paths.At($"run/systemd/transient/{unit}")))
            yield return $"{unit} is transient, so an abort could not start it again: run etcd from a unit file";
        if (etcd.Flag("advertise-client-urls")?.Split(',').Contains(EtcdUrls.Client(ip), StringComparer.Ordinal) != true)
            yield return $"{unit} must serve clients at {EtcdUrls.Client(ip)}, as cpctl's pod will: add it to --advertise-client-urls";
        foreach (var flag in NameFilters.Where(flag => etcd.Flag(flag) is not null))
            yield return $"--{flag} of {unit} would reject cpctl's certificates: remove it on every member";
        if (Authority("peer-trusted-ca-file") is { } peers && Authority("trusted-ca-file") is { } clients && peers != clients)
            yield return $"{unit} has separate CAs for peers and clients, and cpctl has one: make the members trust one file for both";
        if (user is not ("root" or "0") && etcd.Flag("key-file") == node.Paths.OnNode(EtcdCredentialFiles.Member(node.Paths).Key))
            yield return $"cpctl replaces the key of {unit} with one that the user {user} can't read: move the unit's certificates";

        string? Authority(string flag) => etcd.HostFile(flag) is { } file ? HostFileReader.TryRead(node.Paths.At(file))?.Trim() : null;
    }

    /// <summary>The lines of an adoption plan about etcd's service; empty if the node has none.</summary>
    public static IEnumerable<string> Changes(SystemdEtcdMember? service, ControlPlaneSpec spec) =>
        service is null
            ? []
            :
            [
                $"on one node after the other, {service.Unit} stops, and a static pod takes over its member's id and data under the node's "
                    + $"name. The pod runs {Images.Etcd(spec)}; --patch can set spec.etcd.version or spec.images.etcd",
                $"a drop-in keeps {service.Unit} from starting, also after `cpctl eject`, until `cpctl adopt abort` returns the member "
                    + "to it. Do not run the installer on this cluster again",
            ];
}

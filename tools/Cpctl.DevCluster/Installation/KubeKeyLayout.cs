using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.DevCluster.Installation;

/// <summary>KubeKey's defaults: etcd as a service with its v2 API, an endpoint in /etc/hosts, and a kubelet in /usr/local/bin.</summary>
internal sealed class KubeKeyLayout : InstallerLayout
{
    private const string Gate = "RotateKubeletServerCertificate";

    private const string Machine = """
        systemctl disable --now kubelet
        mv /lib/systemd/system/kubelet.service* /etc/systemd/system; mv /usr/bin/kubelet /usr/local/bin; rm /etc/default/kubelet
        cd /etc/systemd/system
        sed -i s,/usr/bin/kubelet,/usr/local/bin/kubelet, kubelet.service kubelet.service.d/10-kubeadm.conf
        echo "Environment=\"KUBELET_EXTRA_ARGS=--node-ip=$ip --hostname-override=$name \"" >> kubelet.service.d/10-kubeadm.conf
        systemctl daemon-reload; systemctl enable kubelet
        """;

    public override string EndpointName => "lb.kubesphere.local";

    public override JsonObject Kubelet =>
        new()
        {
            ["featureGates"] = new JsonObject { [Gate] = true },
            ["kubeReserved"] = new JsonObject { ["cpu"] = "50m", ["memory"] = "250Mi" },
            ["systemReserved"] = new JsonObject { ["cpu"] = "50m", ["memory"] = "250Mi" },
            ["evictionMaxPodGracePeriod"] = 120,
            ["podPidsLimit"] = 10000,
        };

    public override async Task PrepareAsync(Toolchain toolchain, Node[] controlPlane, Node[] workers, CancellationToken cancellationToken)
    {
        await Task.WhenAll(controlPlane.Concat(workers).Select(node => RunAsync(node, Machine, cancellationToken)));
        string[] names = [.. controlPlane.Select(node => $"etcd-{node.Name}")];
        await HostEtcd.InstallAsync(controlPlane, names, "ETCD_ENABLE_V2=true\nETCD_SNAPSHOT_COUNT=10000", cancellationToken);
    }

    public override void Change(JsonObject configuration, Node[] controlPlane)
    {
        const string Flags = $"\"bind-address\": \"0.0.0.0\", \"feature-gates\": \"{Gate}=true\"";
        configuration["etcd"] = HostEtcd.External(controlPlane);
        Set(
            configuration,
            $$"""
            {
              "clusterName": "cluster.local",
              "apiServer": {"certSANs": ["localhost", "127.0.0.1", {{NamesOf(controlPlane)}}], "extraArgs": { {{Flags}} } },
              "controllerManager": {"extraArgs": { {{Flags}}, "cluster-signing-duration": "87600h", "node-cidr-mask-size": "24"} },
              "scheduler": {"extraArgs": { {{Flags}} } }
            }
            """
        );
    }
}

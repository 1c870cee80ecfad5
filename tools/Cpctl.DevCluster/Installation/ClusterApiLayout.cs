using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.DevCluster.Installation;

/// <summary>Cluster API's machines: a kubelet with --config-dir and a provider id, etcd on its own disk, and Nodes with an owner.</summary>
internal sealed class ClusterApiLayout : InstallerLayout
{
    private const string Machine = """
        mkdir -p /var/lib/etcddisk /var/lib/kubelet/kubelet.conf.d
        mount --bind /var/lib/etcd /var/lib/etcddisk; umount /var/lib/etcd; rmdir /var/lib/etcd
        cat > /var/lib/kubelet/kubelet.conf.d/10-sizing.conf <<END
        apiVersion: kubelet.config.k8s.io/v1beta1
        kind: KubeletConfiguration
        kubeReserved: {cpu: 70m, memory: 512Mi}
        END
        sed -i 's,config.yaml",config.yaml --config-dir /var/lib/kubelet/kubelet.conf.d",' \
          /lib/systemd/system/kubelet.service.d/10-kubeadm.conf
        echo KUBELET_EXTRA_ARGS=--provider-id=example://machine-7-$name > /etc/default/kubelet
        systemctl daemon-reload
        """;

    private const string Owned = """
        kubectl --kubeconfig /etc/kubernetes/admin.conf annotate nodes --all \
          cluster.x-k8s.io/{machine=machine-7,cluster-name=shop,cluster-namespace=fleet,owner-kind=KubeadmControlPlane}
        """;

    public override Task PrepareAsync(Toolchain toolchain, Node[] controlPlane, Node[] workers, CancellationToken cancellationToken) =>
        Task.WhenAll(controlPlane.Concat(workers).Select(node => RunAsync(node, Machine, cancellationToken)));

    public override void Change(JsonObject configuration, Node[] controlPlane) =>
        configuration["etcd"]!["local"]!["dataDir"] = "/var/lib/etcddisk/etcd";

    public override Task FinishAsync(Node[] controlPlane, Node[] workers, CancellationToken cancellationToken) =>
        RunAsync(controlPlane[0], Owned, cancellationToken);
}

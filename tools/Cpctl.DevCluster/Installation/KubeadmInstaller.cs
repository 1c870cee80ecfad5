using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.DevCluster.Installation;

/// <summary>Installs a cluster with kubeadm, as its documentation describes. It skips preflight, which needs crictl.</summary>
/// <param name="endpoint">HOST:PORT of the API.</param>
internal sealed class KubeadmInstaller(Toolchain toolchain, string endpoint)
{
    private const string ConfigurationPath = "/root/kubeadm.yaml";

    /// <summary>
    /// The CoreDNS that can be had as a package does not know the cache's option "disable" in the Corefile of a new kubeadm, and reads
    /// EndpointSlices, which the role of an old one does not allow.
    /// </summary>
    private const string OlderCorefile = """
        export KUBECONFIG=/etc/kubernetes/admin.conf
        kubectl -n kube-system get configmap coredns -o yaml | sed '/^ *disable /d' | kubectl replace -f -
        kubectl patch clusterrole system:coredns --type json -p '[{"op": "add", "path": "/rules/-",
          "value": {"apiGroups": ["discovery.k8s.io"], "resources": ["endpointslices"], "verbs": ["list", "watch"]}}]'
        """;

    /// <summary>Whether kubeadm installs kube-proxy and CoreDNS.</summary>
    public bool HasAddOns { get; init; }

    /// <summary>Further fields of the KubeletConfiguration.</summary>
    public JsonObject? Kubelet { get; init; }

    /// <param name="change">Changes the ClusterConfiguration.</param>
    public Task ConfigureAsync(Node first, Action<JsonObject>? change, CancellationToken cancellationToken) =>
        first.WriteFileAsync(
            ConfigurationPath,
            KubeadmFiles.Configuration(toolchain, endpoint, first.Address, change, Kubelet),
            cancellationToken
        );

    public async Task<KubeadmJoin> InitAsync(Node first, CancellationToken cancellationToken)
    {
        var skipped = HasAddOns ? "preflight" : "addon,preflight";
        var output = await RunAsync(first, $"init --config {ConfigurationPath} --skip-phases={skipped} --upload-certs", cancellationToken);
        if (HasAddOns)
            await first.ShellAsync(OlderCorefile, cancellationToken);
        return KubeadmJoin.Parse(output);
    }

    public Task JoinAsync(Node node, KubeadmJoin join, bool isWorker, CancellationToken cancellationToken) =>
        RunAsync(
            node,
            $"join {endpoint} --token {join.Token} --discovery-token-ca-cert-hash {join.Hash} --skip-phases=preflight"
                + " --cri-socket unix:///run/containerd/containerd.sock"
                + (
                    isWorker ? "" : $" --control-plane --certificate-key {join.CertificateKey} --apiserver-advertise-address {node.Address}"
                ),
            cancellationToken
        );

    private static Task<string> RunAsync(Node node, string arguments, CancellationToken cancellationToken) =>
        node.OutputAsync(["kubeadm", .. arguments.Split(' ')], cancellationToken);
}

using System.Text.Json.Nodes;
using Cpctl.DevCluster.Images;

namespace Cpctl.DevCluster.Installation;

/// <summary>What kubeadm needs to install the same control plane on the same kind of node.</summary>
internal static class KubeadmFiles
{
    /// <summary>kubeadm reads v1beta2 up to 1.26 and v1beta3 from 1.22 on.</summary>
    private const int FirstWithV1Beta3 = 22;

    /// <param name="change">Changes the ClusterConfiguration.</param>
    /// <param name="settings">Further fields of the KubeletConfiguration.</param>
    public static string Configuration(
        Toolchain toolchain,
        string endpoint,
        string address,
        Action<JsonObject>? change,
        JsonObject? settings
    )
    {
        var api = toolchain.Kubernetes.Minor < FirstWithV1Beta3 ? "kubeadm.k8s.io/v1beta2" : "kubeadm.k8s.io/v1beta3";
        var kubelet = KubeletSettings.For(toolchain.Kubernetes.Version);
        kubelet["apiVersion"] = "kubelet.config.k8s.io/v1beta1";
        kubelet["kind"] = "KubeletConfiguration";
        kubelet["cgroupDriver"] = "systemd";
        foreach (var (name, value) in settings ?? [])
            kubelet[name] = value?.DeepClone();
        var proxy = KubeProxySettings.For(toolchain.Kubernetes)["config"]?.DeepClone().AsObject() ?? [];
        proxy["apiVersion"] = "kubeproxy.config.k8s.io/v1alpha1";
        proxy["kind"] = "KubeProxyConfiguration";
        var documents = new JsonObject[]
        {
            new()
            {
                ["apiVersion"] = api,
                ["kind"] = "InitConfiguration",
                ["localAPIEndpoint"] = new JsonObject { ["advertiseAddress"] = address },
                ["nodeRegistration"] = new JsonObject { ["criSocket"] = "unix:///run/containerd/containerd.sock" },
            },
            new()
            {
                ["apiVersion"] = api,
                ["kind"] = "ClusterConfiguration",
                ["kubernetesVersion"] = toolchain.Kubernetes.Version,
                ["imageRepository"] = ImageNames.Repository,
                ["controlPlaneEndpoint"] = endpoint,
                ["networking"] = new JsonObject { ["podSubnet"] = "10.244.0.0/16" },
                ["dns"] = new JsonObject { ["imageTag"] = Releases.FetchedRelease.CoreDnsVersion },
                ["etcd"] = new JsonObject
                {
                    ["local"] = new JsonObject { ["imageRepository"] = ImageNames.Repository, ["imageTag"] = toolchain.Etcd.Version },
                },
            },
            kubelet,
            proxy,
        };
        change?.Invoke(documents[1]);
        return string.Join("\n---\n", documents.Select(document => document.ToJsonString())) + "\n";
    }
}

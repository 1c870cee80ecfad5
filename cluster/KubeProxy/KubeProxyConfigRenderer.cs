using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Cluster.KubeProxy;

/// <summary>Renders kube-proxy's files under the names that kubeadm uses, because network plugins read the proxy mode from them.</summary>
internal static class KubeProxyConfigRenderer
{
    private const string Directory = "/var/lib/kube-proxy";
    private const string ConfigFile = "config.conf";
    private const string KubeconfigFile = "kubeconfig.conf";

    private const string ServiceAccount = "/var/run/secrets/kubernetes.io/serviceaccount";

    /// <summary>Returns the text of each file by its name.</summary>
    /// <param name="version">The version of the kube-proxy that reads the files; it may be older than the spec's.</param>
    public static JsonObject Files(ControlPlaneSpec spec, KubeProxyRenderInputs facts, ReleaseVersion version) =>
        new()
        {
            [ConfigFile] = Yaml.Write(
                JsonTree.Canonical(
                    ComponentConfigVersionFilter.ForRelease(JsonTree.Merge(Own(spec, version), spec.KubeProxy.Config), version)
                )
            ),
            [KubeconfigFile] = Yaml.Write(Kubeconfig(facts)),
        };

    private static JsonObject Own(ControlPlaneSpec spec, ReleaseVersion version)
    {
        var mode = KubeProxyRules.Has(version, spec.KubeProxy.Mode) ? spec.KubeProxy.Mode : KubeProxyMode.Iptables;
        return new JsonObject
        {
            ["apiVersion"] = "kubeproxy.config.k8s.io/v1alpha1",
            ["kind"] = "KubeProxyConfiguration",

            // Match the pod subnet's IP family: the bind address also selects the address family of the health and metrics endpoints.
            ["bindAddress"] = Subnets.Primary(spec.Networking.PodSubnet).Contains(':', StringComparison.Ordinal) ? "::" : "0.0.0.0",
            ["clientConnection"] = new JsonObject { ["kubeconfig"] = $"{Directory}/{KubeconfigFile}" },
            ["clusterCIDR"] = spec.Networking.PodSubnet,
            ["mode"] = JsonSerializer.SerializeToNode(mode, ApiJson.Default.KubeProxyMode),
        };
    }

    /// <summary>
    /// Renders kube-proxy's kubeconfig. It names the node's or the cluster's API endpoint, as the Service "kubernetes" is unreachable until
    /// kube-proxy runs. kube-proxy reads the CAs only at startup, so they are embedded instead of taken from the service account's ca.crt:
    /// a CA change then alters the kubeconfig, which restarts kube-proxy.
    /// </summary>
    private static JsonObject Kubeconfig(KubeProxyRenderInputs facts) =>
        new()
        {
            ["apiVersion"] = "v1",
            ["kind"] = "Config",
            ["clusters"] = new JsonArray(
                (JsonNode)
                    new JsonObject
                    {
                        ["name"] = "default",
                        ["cluster"] = new JsonObject
                        {
                            ["certificate-authority-data"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(facts.Authorities)),
                            ["server"] = $"https://{facts.Endpoint}",
                        },
                    }
            ),
            ["contexts"] = new JsonArray(
                (JsonNode)
                    new JsonObject
                    {
                        ["name"] = "default",
                        ["context"] = new JsonObject { ["cluster"] = "default", ["user"] = "default" },
                    }
            ),
            ["current-context"] = "default",
            ["users"] = new JsonArray(
                (JsonNode)
                    new JsonObject
                    {
                        ["name"] = "default",
                        ["user"] = new JsonObject { ["tokenFile"] = $"{ServiceAccount}/token" },
                    }
            ),
        };
}

using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.KubeProxy;
using Cpctl.Cluster.Manifests;
using Cpctl.TestSupport;

namespace Cpctl.Cluster.Tests.KubeProxy;

[Trait("Category", "Unit")]
public class ObservedKubeProxyTests
{
    private static readonly ManifestInventory Nothing = new([]);

    [Theory]
    [InlineData("registry.example:5000/kube-proxy:v1.20.2", "v1.20.2")]
    [InlineData("registry.example:5000/kube-proxy:v1.20.2@sha256:5f1e", "v1.20.2")]
    public void Of_DaemonSetOfOthers_ReadsItsVersion(string image, string version)
    {
        var daemonSet = Own();
        daemonSet["metadata"]!.AsObject().Remove("annotations");
        daemonSet["spec"]!["template"]!["metadata"]!.AsObject().Remove("annotations");
        daemonSet["spec"]!["template"]!["spec"]!["containers"]![0]!["image"] = image;

        Assert.Equal(
            new ObservedKubeProxy(version, IsOwn: false) { Image = image },
            ObservedKubeProxy.Of(daemonSet, Inventory("kube-proxy", "DaemonSet"))
        );
        Assert.Equal(
            new ObservedKubeProxy("v1.20.2", IsOwn: true) { Image = "registry.k8s.io/kube-proxy:v1.20.2", Endpoint = "api:6443" },
            ObservedKubeProxy.Of(Own(), Nothing)
        );
    }

    [Theory]
    [InlineData("kube-proxy", "DaemonSet", true)]
    [InlineData("kube-proxy", "ServiceAccount", false)]
    [InlineData("network", "DaemonSet", false)]
    public void Of_DeletedDaemonSet_IsOwnWhileItIsInTheInventory(string set, string kind, bool isOwn) =>
        Assert.Equal(new ObservedKubeProxy(null, isOwn), ObservedKubeProxy.Of(null, Inventory(set, kind)));

    private static ManifestInventory Inventory(string set, string kind) =>
        new([(set, new ManifestObjectReference("apps/v1", kind, "kube-system", "kube-proxy"))]);

    private static JsonObject Own()
    {
        var spec = TestSpecs.Spec() with { KubeProxy = new KubeProxySpec { Enabled = true } };
        return KubeProxyManifests.Render(spec, new KubeProxyRenderInputs("api:6443", "", ["v1.20.2"], []))!.Objects[^1];
    }
}

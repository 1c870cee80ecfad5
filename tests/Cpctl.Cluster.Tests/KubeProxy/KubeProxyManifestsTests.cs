using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.KubeProxy;
using Cpctl.TestSupport;

namespace Cpctl.Cluster.Tests.KubeProxy;

[Trait("Category", "Unit")]
public class KubeProxyManifestsTests
{
    private static readonly KubeProxyRenderInputs Facts = new(
        "api.example.org:6443",
        "-----BEGIN CERTIFICATE-----\n",
        ["v1.20.2"],
        ["v1.20.2"]
    );

    [Fact]
    public void Render_Enabled_ReachesTheApiWithoutServices()
    {
        var kubeconfig = Yaml.Read(ConfigMap(Spec())["kubeconfig.conf"]!.ToString())!;

        var cluster = kubeconfig["clusters"]![0]!["cluster"]!;
        Assert.Equal("https://api.example.org:6443", (string?)cluster["server"]);
        Assert.Equal(Facts.Authorities, Encoding.UTF8.GetString(Convert.FromBase64String((string)cluster["certificate-authority-data"]!)));
    }

    [Fact]
    public void Render_Overrides_AreMergedOverOwnFields()
    {
        var spec = Spec();
        spec.KubeProxy.Mode = KubeProxyMode.Ipvs;
        spec.KubeProxy.Config = JsonNode.Parse("""{"clientConnection": {"qps": 9}, "ipvs": {"strictARP": true}}""")!.AsObject();

        var configuration = Configuration(spec);

        Assert.Equal("ipvs", (string?)configuration["mode"]);
        Assert.Equal("10.244.0.0/16", (string?)configuration["clusterCIDR"]);
        Assert.Equal("/var/lib/kube-proxy/kubeconfig.conf", (string?)configuration["clientConnection"]!["kubeconfig"]);
        Assert.Equal("9", configuration["clientConnection"]!["qps"]!.ToString());
        Assert.Equal("true", configuration["ipvs"]!["strictARP"]!.ToString());
    }

    [Theory]
    [InlineData("10.244.0.0/16", "0.0.0.0")]
    [InlineData("fd00:10::/56", "::")]
    [InlineData("10.244.0.0/16,fd00:10::/56", "0.0.0.0")]
    public void Render_PodSubnet_DecidesAboutTheFamily(string subnet, string address)
    {
        var spec = Spec();
        spec.Networking.PodSubnet = subnet;

        Assert.Equal(address, (string?)Configuration(spec)["bindAddress"]);
    }

    [Fact]
    public void Render_OlderKubeProxyWithoutTheMode_UsesIptables()
    {
        var spec = Spec("v1.31.0");
        spec.KubeProxy.Mode = KubeProxyMode.Nftables;

        Assert.Equal("iptables", (string?)Configuration(spec, Facts with { ApiServers = ["v1.31.0"], Kubelets = ["v1.30.2"] })["mode"]);
        Assert.Equal("nftables", (string?)Configuration(spec, Facts with { ApiServers = ["v1.31.0"], Kubelets = ["v1.31.0"] })["mode"]);
    }

    [Fact]
    public void Render_ChangedConfiguration_RestartsPods()
    {
        var spec = Spec();
        spec.KubeProxy.Config = new JsonObject { ["metricsBindAddress"] = "0.0.0.0:10249" };

        Assert.Equal(Hash(Spec(), Facts), Hash(Spec(), Facts with { Kubelets = ["v1.20.3"] }));
        Assert.NotEqual(Hash(Spec(), Facts), Hash(spec, Facts));
        Assert.NotEqual(Hash(Spec(), Facts), Hash(Spec(), Facts with { Authorities = "another" }));
    }

    /// <summary>An upgrade names the next image while the one before still has to run.</summary>
    [Theory]
    [InlineData("v1.20.2", "pinned:v1.20.2@sha256:old")]
    [InlineData("v1.21.0", "pinned:v1.21.0@sha256:new")]
    public void Render_PinnedImage_IsTakenWithItsVersion(string servers, string expected)
    {
        var spec = Spec("v1.21.0");
        spec.Images.KubeProxy = "pinned:v1.21.0@sha256:new";
        var facts = Facts with
        {
            ApiServers = [servers],
            Kubelets = ["v1.21.0"],
            Running = "v1.20.2",
            RunningImage = "pinned:v1.20.2@sha256:old",
        };

        Assert.Equal(expected, (string?)Object(spec, facts, "DaemonSet")["spec"]!["template"]!["spec"]!["containers"]![0]!["image"]);
    }

    [Theory]
    [InlineData(true, 4)]
    [InlineData(false, 0)]
    public void Render_Switch_DecidesAboutEveryObject(bool enabled, int objects)
    {
        var spec = Spec();
        spec.KubeProxy.Enabled = enabled;

        Assert.Equal(objects, KubeProxyManifests.Render(spec, Facts)?.Objects.Count);
    }

    /// <summary>The template's text is hashed, so another order of its fields would restart every kube-proxy.</summary>
    [Fact]
    public void Render_PodTemplate_KeepsTheOrderOfItsFields()
    {
        var pod = Object(Spec(), Facts, "DaemonSet")["spec"]!["template"]!["spec"]!;

        Assert.Equal("containers hostNetwork nodeSelector priorityClassName serviceAccountName tolerations volumes", Fields(pod));
        Assert.Equal("name image imagePullPolicy command env securityContext volumeMounts readinessProbe", Fields(pod["containers"]![0]!));

        static string Fields(JsonNode node) => string.Join(' ', node.AsObject().Select(one => one.Key));
    }

    private static ControlPlaneSpec Spec(string version = "v1.20.2") =>
        TestSpecs.Spec(version) with
        {
            KubeProxy = new KubeProxySpec { Enabled = true },
        };

    private static JsonNode Configuration(ControlPlaneSpec spec, KubeProxyRenderInputs? facts = null) =>
        Yaml.Read(ConfigMap(spec, facts)["config.conf"]!.ToString())!;

    private static JsonNode ConfigMap(ControlPlaneSpec spec, KubeProxyRenderInputs? facts = null) =>
        Object(spec, facts ?? Facts, "ConfigMap")["data"]!;

    private static string? Hash(ControlPlaneSpec spec, KubeProxyRenderInputs facts) =>
        (string?)Object(spec, facts, "DaemonSet")["spec"]!["template"]!["metadata"]!["annotations"]![KubeProxyManifests.ConfigAnnotation];

    private static JsonObject Object(ControlPlaneSpec spec, KubeProxyRenderInputs facts, string kind) =>
        KubeProxyManifests.Render(spec, facts)!.Objects.Single(obj => (string?)obj["kind"] == kind);
}

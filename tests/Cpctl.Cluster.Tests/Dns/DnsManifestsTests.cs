using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Dns;
using Cpctl.StaticPods.Rendering;
using Cpctl.TestSupport;

namespace Cpctl.Cluster.Tests.Dns;

[Trait("Category", "Unit")]
public class DnsManifestsTests
{
    private static readonly DnsRenderInputs Facts = new("-----BEGIN CERTIFICATE-----\n", ["v1.34.3"], [Node(), Node(), Node()]);

    private readonly ControlPlaneSpec _spec = TestSpecs.Spec("v1.34.3") with { Dns = new DnsSpec() };

    [Fact]
    public void Render_WithoutTheField_HasNoObjectsAndNoImage()
    {
        var without = _spec with { Dns = null };

        Assert.Empty(DnsManifests.Render(without, Facts)!.Objects);
        Assert.Equal(
            ["registry.k8s.io/coredns/coredns:v1.12.1"],
            Images.All(_spec, TestSpecs.Facts).Except(Images.All(without, TestSpecs.Facts), StringComparer.Ordinal)
        );
    }

    [Fact]
    public void Render_ApiServersNotKnown_KeepsWhatIsApplied() => Assert.Null(DnsManifests.Render(_spec, Facts with { ApiServers = [] }));

    // The names are those that `kubeadm config images list` of these releases prints.
    [Theory]
    [InlineData("k8s.gcr.io", "v1.20.3", "k8s.gcr.io/coredns:1.7.0")]
    [InlineData("registry.k8s.io", "v1.33.4", "registry.k8s.io/coredns/coredns:v1.12.0")]
    [InlineData("m.example/k", "v1.34.3", "m.example/k/coredns:v1.12.1")]
    public void Render_Image_BelongsToTheOldestApiServer(string repository, string oldest, string image)
    {
        _spec.ImageRepository = repository;

        Assert.Equal(image, (string?)Pod(Facts with { ApiServers = ["v1.34.3", oldest] })["containers"]![0]!["image"]);
    }

    [Theory]
    [InlineData(1, "", 1)]
    [InlineData(2, "node-role.kubernetes.io/control-plane", 2)]
    [InlineData(2, "node.kubernetes.io/unschedulable", 2)]
    [InlineData(2, "dedicated", 1)]
    [InlineData(9, "", 2)]
    [InlineData(0, "", 1)]
    public void Render_Replicas_AreNoMoreThanTheNodesForThem(int nodes, string taintOfFirst, int replicas)
    {
        var facts = Facts with { Nodes = [.. Enumerable.Range(0, nodes).Select(index => Node(index == 0 ? taintOfFirst : ""))] };

        Assert.Equal(replicas, (int?)Find("Deployment", facts)["spec"]!["replicas"]);
        Assert.Equal(1, (long?)Find("PodDisruptionBudget", facts)["spec"]!["maxUnavailable"]);
    }

    [Theory]
    [InlineData("10.96.0.0/12", "[]", "10.96.0.10", null)]
    [InlineData("10.96.0.0/12", """["169.254.20.10"]""", "10.96.0.10", null)]
    [InlineData("10.96.0.0/12", """["169.254.20.10", "10.96.0.53"]""", "10.96.0.53", null)]
    [InlineData("fd00:1::/108,10.96.0.0/12", "[]", "fd00:1::a", """["fd00:1::a","10.96.0.10"]""")]
    public void Render_Service_HasTheAddressThatKubeletsGivePods(string subnet, string clusterDns, string first, string? both)
    {
        _spec.Networking.ServiceSubnet = subnet;
        _spec.Kubelet = new KubeletSpec { Configuration = new JsonObject { ["clusterDNS"] = JsonNode.Parse(clusterDns) } };

        var service = Find("Service", Facts)["spec"]!;

        Assert.Equal((first, both), ((string?)service["clusterIP"], service["clusterIPs"]?.ToJsonString()));
    }

    [Theory]
    [InlineData("v1.20.3", "policy/v1beta1", null, false)]
    [InlineData("v1.23.0", "policy/v1", null, false)]
    [InlineData("v1.24.0", "policy/v1", null, true)]
    [InlineData("v1.27.0", "policy/v1", "AlwaysAllow", true)]
    public void Render_OlderRelease_GetsOnlyWhatItKnows(string version, string budgetApi, string? eviction, bool isNonRoot)
    {
        var facts = Facts with { ApiServers = [version] };
        var (budget, pod) = (Find("PodDisruptionBudget", facts), Pod(facts));

        Assert.Equal((budgetApi, eviction), ((string?)budget["apiVersion"], (string?)budget["spec"]!["unhealthyPodEvictionPolicy"]));
        Assert.Equal(isNonRoot, pod["securityContext"]!["sysctls"] is not null);
        Assert.Equal(isNonRoot, pod["containers"]![0]!["securityContext"]!["runAsNonRoot"] is not null);
    }

    [Fact]
    public void Render_Pods_AreReplacedForAuthoritiesCorefileAndImageButNotForNodes()
    {
        List<string?> labels = [Label(Facts), Label(Facts with { Authorities = "next" })];
        Assert.Equal(labels[0], Label(Facts with { Nodes = [Node()] }));
        _spec.Dns!.Upstreams = ["192.0.2.1"];
        labels.Add(Label(Facts));
        _spec.Images.CoreDNS = "mirror/dns:1.8.4";
        labels.Add(Label(Facts));

        Assert.Distinct(labels, StringComparer.Ordinal);
    }

    [Theory]
    [InlineData("corp.example.org", false)]
    [InlineData("consul.cluster.local", false)]
    [InlineData("local", true)]
    [InlineData("10.in-addr.arpa", true)]
    public void Corefile_StubDomain_ForwardsAndHidesNoNameOfTheCluster(string domain, bool servesCluster)
    {
        var dns = new DnsSpec
        {
            Upstreams = ["192.0.2.1"],
            StubDomains = [new() { Domain = domain, Servers = ["2001:db8::1", "192.0.2.2:54"] }],
        };

        var blocks = Corefile.Render(dns, "cluster.local").Split($"\n{domain}:53 {{\n");

        Assert.Contains("forward . 192.0.2.1:53 {", blocks[0], StringComparison.Ordinal);
        Assert.Contains("forward . [2001:db8::1]:53 192.0.2.2:54 {", blocks[1], StringComparison.Ordinal);
        Assert.Equal(servesCluster, blocks[1].Contains("kubernetes cluster.local", StringComparison.Ordinal));
    }

    private static KubeNode Node(string taint = "") =>
        new() { Spec = new KubeNodeSpec { Taints = taint.Length == 0 ? null : [new Taint { Key = taint, Effect = "NoSchedule" }] } };

    private string? Label(DnsRenderInputs facts) =>
        (string?)Find("Deployment", facts)["spec"]!["template"]!["metadata"]!["labels"]![DnsManifests.ConfigLabel];

    private JsonNode Pod(DnsRenderInputs facts) => Find("Deployment", facts)["spec"]!["template"]!["spec"]!;

    private JsonObject Find(string kind, DnsRenderInputs facts) =>
        DnsManifests.Render(_spec, facts)!.Objects.Single(obj => (string?)obj["kind"] == kind);
}

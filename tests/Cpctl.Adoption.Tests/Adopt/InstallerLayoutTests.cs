using System.Text.Json.Nodes;
using Cpctl.Adoption.Adopt;
using Cpctl.Adoption.Nodes;
using Cpctl.Adoption.Tests.Doctor;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.NodeLocal;

namespace Cpctl.Adoption.Tests.Adopt;

[Trait("Category", "Unit")]
public sealed class InstallerLayoutTests
{
    [Theory]
    [InlineData("""{"controlPlaneEndpoint":"10.0.0.2:6443","certSANs":["cp1","cp2","10.0.0.1"]}""", true)]
    [InlineData("{}", true)]
    [InlineData("""{"controlPlaneEndpoint":"lb.example.org:6443"}""", false)]
    [InlineData("""{"certSANs":["api.example.org"]}""", false)]
    public void Aligned_OnlyTheNodesOwnAddresses_AreNoDifference(string own, bool isSame)
    {
        var first = JsonNode.Parse("""{"controlPlaneEndpoint":"10.0.0.1:6443","certSANs":["cp1"]}""")!.AsObject();
        var server = new ComponentPod { Component = "kube-apiserver", Flags = ComponentPod.FlagsOf(["--advertise-address=10.0.0.2"]) };
        var node = new KubeadmNode(new NodePaths("/nowhere"), "cp2", [new StaticPodManifestFile("kube-apiserver.yaml", "", server)]);

        var aligned = PerNodeAddressNormalizer.Aligned(JsonNode.Parse(own)!.AsObject(), first, node, "10.0.0.1:6443");

        Assert.Equal(isSame, JsonNode.DeepEquals(first, aligned));
    }

    [Theory]
    [InlineData("""[{"key":"node.cluster.x-k8s.io/uninitialized"}]""", null)]
    [InlineData("""[{"key":"node.cloudprovider.kubernetes.io/uninitialized"},{"key":"gpu"}]""", """[{"key":"gpu"}]""")]
    [InlineData("[]", "[]")]
    public void AsKept_TaintOfAnUninitializedNode_IsDropped(string taints, string? expected)
    {
        var kept = KubeletSettings.AsKept(new JsonObject { ["registerWithTaints"] = JsonNode.Parse(taints) });

        Assert.Equal(expected, kept!["registerWithTaints"]?.ToJsonString());
    }

    [Fact]
    public void Refusals_NodeOfClusterApi_IsRefusedUntilItIsReleased()
    {
        var node = ExaminedCluster.Node(1);
        var annotations = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["cluster.x-k8s.io/cluster-name"] = "shop",
            ["cluster.x-k8s.io/cluster-namespace"] = "fleet",
        };
        node.Metadata.Annotations = annotations;
        Assert.Empty(ClusterApiOwnershipCheck.Refusals([node]));

        annotations["cluster.x-k8s.io/machine"] = "shop-x7";
        node.Metadata.Annotations = annotations;

        var refusal = Assert.Single(ClusterApiOwnershipCheck.Refusals([node]));
        Assert.Contains("kubectl -n fleet patch clusters.cluster.x-k8s.io shop", refusal, StringComparison.Ordinal);
    }
}

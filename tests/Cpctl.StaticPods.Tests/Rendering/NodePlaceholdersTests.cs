using Cpctl.Api.Contract.Configuration;
using Cpctl.StaticPods.Rendering;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests.Rendering;

[Trait("Category", "Unit")]
public class NodePlaceholdersTests
{
    [Fact]
    public void Fill_EveryPlaceholder_HasTheNodesValue()
    {
        var file = new RevisionFile("/x/{{componentRevision}}", ComponentNames.Etcd, string.Join(' ', NodePlaceholders.All));

        var filled = NodePlaceholders.Fill(file, TestSpecs.Node with { SecondIp = "fd00::1" }, 6445, 12);

        Assert.Equal("/x/12", filled.Path);
        Assert.Equal("cp1 10.0.0.1 10.0.0.1,fd00::1 10.0.0.1 6445 12", filled.Text);
    }

    [Fact]
    public void Fill_IPv6_IsBracketedInUrlsOnly()
    {
        var file = new RevisionFile("/x", ComponentNames.Etcd, "{{nodeIP}} https://{{nodeURLHost}}:2379");

        Assert.Equal("fd00::1 https://[fd00::1]:2379", NodePlaceholders.Fill(file, TestSpecs.Node with { Ip = "fd00::1" }, 6444, 1).Text);
    }

    [Theory]
    [InlineData("v1.26.0", "cpctl.env", "--container-runtime-endpoint=unix:///run/second/c.sock ")]
    [InlineData("v1.27.0", "kubelet/config.yaml", "containerRuntimeEndpoint: unix:///run/second/c.sock\n")]
    [InlineData("v1.27.0", "cpctl-agent-r1.yaml", "path: /run/second\n")]
    [InlineData("v1.27.0", "cpctl-agent-r1.yaml", "mountPath: /run/second\n")]
    public void Fill_RuntimeElsewhere_KubeletAndAgentFindIt(string version, string file, string expected)
    {
        var revision = TestRevisions.First(TestSpecs.Spec(version));

        var filled = NodePlaceholders.Fill(revision, TestSpecs.Node with { RuntimeSocket = "/run/second/c.sock" }, 6444);

        Assert.Contains(expected, filled.Single(one => one.Path.EndsWith(file, StringComparison.Ordinal)).Text, StringComparison.Ordinal);
        Assert.DoesNotContain(filled, one => one.Text.Contains("/run/containerd", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(
        "kind: KubeletConfiguration\n",
        "/run/systemd/resolve/resolv.conf",
        "kind: KubeletConfiguration\nresolvConf: /run/systemd/resolve/resolv.conf\n"
    )]
    [InlineData("resolvConf: /etc/own.conf\n", "/run/systemd/resolve/resolv.conf", "resolvConf: /etc/own.conf\n")]
    [InlineData("kind: KubeletConfiguration\n", null, "kind: KubeletConfiguration\n")]
    public void Fill_KubeletConfiguration_NamesTheNodesDnsServersUnlessSomebodyChose(string text, string? resolver, string expected)
    {
        var node = TestSpecs.Node with { ResolverFile = resolver };

        Assert.Equal(
            expected,
            NodePlaceholders.Fill(new RevisionFile("/var/lib/kubelet/config.yaml", ComponentNames.Kubelet, text), node, 6444, 1).Text
        );
        Assert.Equal(text, NodePlaceholders.Fill(new RevisionFile("/x", ComponentNames.Kubelet, text), node, 6444, 1).Text);
    }

    [Theory]
    [InlineData("{{nodeZone}}")]
    [InlineData("{{ nodeName }}")]
    [InlineData("{{}}")]
    public void Fill_UnknownPlaceholder_Throws(string text) =>
        Assert.Throws<InvalidDataException>(() =>
            NodePlaceholders.Fill(new RevisionFile("/x", ComponentNames.Etcd, text), TestSpecs.Node, 6444, 1)
        );
}

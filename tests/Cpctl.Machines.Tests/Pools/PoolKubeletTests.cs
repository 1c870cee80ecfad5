using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Machines.Pools;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rendering;
using Cpctl.TestSupport;

namespace Cpctl.Machines.Tests.Pools;

/// <summary>cpctl's own settings of a kubelet, then the cluster's, then the pool's.</summary>
[Trait("Category", "Unit")]
public sealed class PoolKubeletTests
{
    private static readonly KubeletSpec Cluster = new()
    {
        Configuration = new JsonObject
        {
            ["maxPods"] = 110,
            ["evictionHard"] = new JsonObject { ["memory.available"] = "100Mi", ["nodefs.available"] = "10%" },
        },
        ExtraArgs = new Dictionary<string, string> { ["node_labels"] = "site=berlin", ["cloud-provider"] = "external" },
    };

    private static readonly string Pool = PoolKubelet.Write(
        new KubeletSpec
        {
            Configuration = new JsonObject
            {
                ["maxPods"] = 50,
                ["evictionHard"] = new JsonObject { ["memory.available"] = "1Gi" },
                ["clusterDomain"] = null,
            },
            ExtraArgs = new Dictionary<string, string> { ["node-labels"] = "site=hamburg" },
        }
    )!;

    [Fact]
    public void Render_PoolAndCluster_MergesThemInOrder()
    {
        var files = KubeletConfigRenderer.Render(
            TestSpecs.Spec() with
            {
                Kubelet = Cluster,
            },
            NodeRole.Worker,
            TestSpecs.Facts,
            PoolKubelet.Read(Pool)
        );

        var configuration = files.Single(file => file.Path.EndsWith("config.yaml", StringComparison.Ordinal)).Text;
        Assert.Contains("maxPods: 50\n", configuration, StringComparison.Ordinal);
        Assert.Contains("evictionHard:\n  memory.available: 1Gi\n  nodefs.available: 10%\n", configuration, StringComparison.Ordinal);
        Assert.DoesNotContain("clusterDomain", configuration, StringComparison.Ordinal);
        var flags = files.Single(file => file.Path.EndsWith("cpctl.env", StringComparison.Ordinal)).Text;
        Assert.Contains("--cloud-provider=external ", flags, StringComparison.Ordinal);
        Assert.Contains("--node-labels=site=hamburg", flags, StringComparison.Ordinal);
        Assert.DoesNotContain("berlin", flags, StringComparison.Ordinal);
        Assert.Equal(PoolKubelet.IdOf(Pool), PoolKubelet.IdIn(files));
    }

    [Fact]
    public void Write_SameSettingsInAnotherOrder_IsTheSameText()
    {
        var (one, other) = (new JsonObject { ["a"] = 1, ["b"] = 2 }, new JsonObject { ["b"] = 2, ["a"] = 1 });

        Assert.Equal(
            PoolKubelet.Write(new KubeletSpec { Configuration = one }),
            PoolKubelet.Write(new KubeletSpec { Configuration = other })
        );
        Assert.Null(PoolKubelet.Write(new KubeletSpec()));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("{maxPods}")]
    public void Read_NothingUsable_IsNone(string? text) => Assert.Null(PoolKubelet.Read(text));

    [Fact]
    public void Origins_EachSetting_NamesTheObjectThatHasIt() =>
        Assert.Equal(
            [
                "--cloud-provider=external ControlPlane",
                "--node-labels=site=hamburg NodePool gpu",
                "clusterDomain=(removed) NodePool gpu",
                "evictionHard.memory.available=1Gi NodePool gpu",
                "evictionHard.nodefs.available=10% ControlPlane",
                "maxPods=50 NodePool gpu",
            ],
            KubeletSettingOrigins
                .Of(Cluster, new ControlPlaneNodeSpec { Pool = "gpu", PoolKubelet = Pool })
                .Select(setting => $"{setting.Name}={setting.Value} {setting.From}")
        );
}

using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Machines.Pools;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rendering;
using Cpctl.TestSupport;

namespace Cpctl.Machines.Tests.Pools;

[Trait("Category", "Unit")]
public sealed class KubeletSourceSelectorTests
{
    private const string Pinned = "example.org/kubelet:v1.20.1";

    [Theory]
    [InlineData(null, null, null)]
    [InlineData("None", null, null)]
    [InlineData("Image", null, "registry.k8s.io/kubelet:v1.20.2")]
    [InlineData("Image", "None", null)]
    [InlineData("None", "Image", "registry.k8s.io/kubelet:v1.20.2")]
    [InlineData("Image", Pinned, Pinned)]
    [InlineData(Pinned, null, Pinned)]
    [InlineData(Pinned, "Image", "registry.k8s.io/kubelet:v1.20.2")]
    public void Resolve_ClusterAndPool_ThePoolsSourceCounts(string? cluster, string? pool, string? image)
    {
        var given = KubeletSourceSelector.Resolve(Kubelet(pool), TestSpecs.Spec() with { Kubelet = Kubelet(cluster) });

        Assert.Equal(image, given?.Source?.Image);
        Assert.Equal(image is null, PoolKubelet.Write(given) is null);
    }

    [Theory]
    [InlineData("Image", "v1.20.2", true)]
    [InlineData("Image", "v1.20.1", false)]
    [InlineData("Image", null, false)]
    [InlineData("None", "v1.20.1", true)]
    [InlineData(null, null, true)]
    public void Delay_UntilEveryApiServerHasTheVersion(string? source, string? servers, bool isNow)
    {
        var cluster = TestSpecs.Spec() with { Kubelet = Kubelet(source) };

        Assert.Equal(
            isNow ? null : "kubelets change when every API server runs v1.20.2",
            KubeletSourceSelector.Delay(null, cluster, servers)
        );
    }

    /// <summary>The spec is a release further than the kubelet: it must not get what it does not know.</summary>
    [Fact]
    public void Render_KubeletFromAnImage_HasTheFilesOfItsOwnVersion()
    {
        var pool = PoolKubelet.Read(PoolKubelet.Write(Kubelet("registry.k8s.io/kubelet:v1.20.2")))!;
        var next = TestSpecs.Spec() with
        {
            Version = "v1.30.0",
            Kubelet = new KubeletSpec { Configuration = new JsonObject { ["maxPods"] = 9 } },
        };

        var files = KubeletConfigRenderer.Render(next, NodeRole.Worker, TestSpecs.Facts, pool);

        Assert.Equal(KubeletConfigRenderer.Render(next with { Version = "v1.20.2" }, NodeRole.Worker, TestSpecs.Facts, pool), files);
        Assert.NotEqual(KubeletConfigRenderer.Render(next, NodeRole.Worker, TestSpecs.Facts)[0], files[0]);
        Assert.Equal(pool.Program, KubeletBinary.In(files));
        Assert.Contains($"CPCTL_KUBELET=\"{pool.Program!.Path}\"\n", files[1].Text, StringComparison.Ordinal);
    }

    /// <param name="source">A type, or an image.</param>
    private static KubeletSpec? Kubelet(string? source) =>
        source switch
        {
            null => null,
            "Image" or "None" => new KubeletSpec { Source = new KubeletSourceSpec { Type = source } },
            _ => new KubeletSpec
            {
                Source = new KubeletSourceSpec { Type = "Image", Image = source },
            },
        };
}

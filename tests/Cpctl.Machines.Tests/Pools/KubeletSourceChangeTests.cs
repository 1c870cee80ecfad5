using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Machines.Pools;
using Cpctl.StaticPods.Rendering;
using Cpctl.TestSupport;

namespace Cpctl.Machines.Tests.Pools;

/// <summary>Two workers without a pool run a kubelet from an image when spec.kubelet.source changes.</summary>
[Trait("Category", "Unit")]
public sealed class KubeletSourceChangeTests
{
    private const string Image = $"registry.k8s.io/kubelet:{Waves.Version}";

    private readonly ControlPlaneNode[] _nodes = [FromImage("w1"), FromImage("w2")];

    [Theory]
    [InlineData("proven", "BeginDrain w1")]
    [InlineData("refused", "")]
    [InlineData("unchecked", "")]
    [InlineData("paused", "")]
    public void Next_ImageOfAnotherMinor_DrainsOnlyForAValidSpec(string state, string expected) =>
        Assert.Equal(expected, Next(Cluster(state, KubeletSourceSpec.ImageType, "kubelet:v1.31.0")));

    [Fact]
    public void Next_PackageFailsOnTheFirstNode_EveryNodeKeepsItsImage()
    {
        var cluster = Cluster("proven", KubeletSourceSpec.PackageType);
        Assert.Equal("SetMachine w1", Next(cluster));

        ReportMachine(cluster, _nodes[0], MachinePhases.Failed);

        Assert.Equal("", Next(cluster));
    }

    [Fact]
    public void Next_MachinesHaveThePackage_NodesDropTheImageInTurn()
    {
        var cluster = Cluster("proven", KubeletSourceSpec.PackageType);
        Array.ForEach(_nodes, node => ReportMachine(cluster, node, MachinePhases.Applied));

        Assert.Equal("SetKubelet w1", Next(cluster));
    }

    [Fact]
    public void Next_SourceRemoved_DrainsBeforeTheMachinesOwnKubeletRuns()
    {
        Assert.Equal("", Next(Waves.Cluster("refused")));
        Assert.Equal("BeginDrain w1", Next(Waves.Cluster()));

        _nodes[0].Spec.Drain = new() { State = NodeDrain.Done };

        Assert.Equal("SetKubelet w1", Next(Waves.Cluster()));
    }

    [Fact]
    public void Next_RestoredWorkersRunOtherSettings_TakeTurns()
    {
        foreach (var node in _nodes)
        {
            node.Metadata.Annotations = new Dictionary<string, string> { [PoolKubelet.RestoredAnnotation] = "true" };
            node.Status!.PoolKubeletId = "newer";
        }

        Assert.Equal("SetKubelet w1", Next(Cluster("proven", KubeletSourceSpec.ImageType)));
    }

    private static KubeletSpec Kubelet(string type, string? image) =>
        new()
        {
            Source = new() { Type = type, Image = image },
        };

    private static ControlPlane Cluster(string state, string type, string? image = null)
    {
        var cluster = Waves.Cluster(state);
        cluster.Spec.Kubelet = Kubelet(type, image);
        return cluster;
    }

    private static ControlPlaneNode FromImage(string name)
    {
        var node = Waves.Worker(name);
        node.Spec.PoolKubelet = PoolKubelet.Write(Kubelet(KubeletSourceSpec.ImageType, Image));
        node.Status!.PoolKubeletId = PoolKubelet.IdOf(node.Spec.PoolKubelet);
        node.Status.Kubelet = new() { Image = Image };
        return node;
    }

    private static void ReportMachine(ControlPlane cluster, ControlPlaneNode node, string phase)
    {
        var machine = PoolMachineConfig.Of(PoolRollouts.Unpooled, cluster, new Dictionary<string, Secret>());
        node.Spec.PoolMachine = machine.Configuration.Assign(node, [], Guid.Empty);
        node.Status!.Machine = new() { Id = machine.Configuration.Id, Phase = phase };
    }

    private string Next(ControlPlane cluster) => UnpooledChanges.Next(cluster, _nodes, Waves.Version);
}

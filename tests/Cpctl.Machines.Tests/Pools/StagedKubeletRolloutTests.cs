using Cpctl.Api.Contract.Resources;
using Cpctl.Machines.Pools;
using Cpctl.TestSupport;

namespace Cpctl.Machines.Tests.Pools;

/// <summary>Two workers without a pool run an older kubelet when <c>cpctl apply</c> has staged a new one.</summary>
[Trait("Category", "Unit")]
public sealed class StagedKubeletRolloutTests
{
    private const string Name = $"{Waves.Version}-20300101T000000Z";

    private readonly ControlPlane _cluster = Waves.Cluster();
    private readonly ControlPlaneNode[] _nodes = [Waves.Worker("w1"), Waves.Worker("w2")];

    [Theory]
    [InlineData(Name, "w1 w2", "v1.29.0", "BeginDrain w1")]
    [InlineData(Name, "w1 w2", "v1.30.1", "SetMachine w1")]
    [InlineData(Name, "w2", "v1.29.0", "SetMachine w1")] // w1 keeps its kubelet, so it is not drained
    [InlineData(Name, "", "v1.29.0", "")]
    [InlineData("v1.31.0-20300101T000000Z", "w1 w2", "v1.29.0", "")] // spec.version has returned
    [InlineData("../kubelet", "w1 w2", "v1.29.0", "")]
    public void Next_ByWhatIsStaged_ChangesOneNodeFirst(string name, string staged, string running, string expected)
    {
        Stage(name, staged);

        Assert.Equal(expected, Next(running));
        Assert.Equal(expected.Length > 0, PoolRollouts.IsUnpooledManaged(_cluster, _nodes));
    }

    [Fact]
    public void Next_AnApiServerIsStillOld_Waits()
    {
        Stage(Name, "w1 w2");
        _cluster.Status!.Version = "v1.29.0";

        Assert.Equal("", Next("v1.29.0"));
    }

    [Fact]
    public void Next_TheSourceIsNone_LeavesTheKubelets()
    {
        Stage(Name, "w1 w2");
        _cluster.Spec.Kubelet = new() { Source = new() { Type = KubeletSourceSpec.NoneType } };

        Assert.Equal("", Next("v1.29.0"));
    }

    private void Stage(string name, string nodes)
    {
        var staged = _nodes.Where(node => nodes.Contains(node.Metadata.Name!, StringComparison.Ordinal)).Select(node => node.Metadata);
        foreach (var metadata in staged.Append(_cluster.Metadata))
            metadata.Annotations = new Dictionary<string, string> { [StagedKubelet.Annotation] = name };
    }

    private string Next(string running) => UnpooledChanges.Next(_cluster, _nodes, running);
}

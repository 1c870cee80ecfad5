using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Rotation;

namespace Cpctl.Pki.Tests.Rotation;

[Trait("Category", "Unit")]
public sealed class RotationDryRunTests
{
    private static readonly ControlPlaneNode[] Nodes =
    [
        NodeObjects.ControlPlane("cp2"),
        NodeObjects.Worker("w1"),
        NodeObjects.ControlPlane("cp1"),
    ];

    [Fact]
    public void Of_Cluster_NamesWorkersAndWhatIsLeftToPeople()
    {
        var lines = RotationDryRun.Of(RotationName.Cluster, Nodes);

        Assert.Contains("cp1, cp2 accept a new one", lines[0], StringComparison.Ordinal);
        Assert.Contains(lines, ring => ring.EndsWith(": w1", StringComparison.Ordinal));
        Assert.Contains("replace copied kubeconfigs", lines[^1], StringComparison.Ordinal);
    }

    [Fact]
    public void Of_EveryName_SaysWhatIsRestartedAndNamesWorkersOnlyForTheCluster() => Assert.All(RotationName.All, name =>
        {
            var lines = RotationDryRun.Of(name, Nodes);
            Assert.StartsWith("  restarts, one node at a time: ", lines[1], StringComparison.Ordinal);
            Assert.Equal(name == RotationName.Cluster, lines.Any(ring => ring.Contains("w1", StringComparison.Ordinal)));
        });
}

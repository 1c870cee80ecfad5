using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Validation;
using Cpctl.StaticPods.Versions;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests.Validation;

/// <summary>A feature gate that would make a component exit is rejected before any node is changed.</summary>
[Trait("Category", "Unit")]
public sealed class FeatureGateRuleTests
{
    [Theory]
    [InlineData("v1.20.2", "TTLAfterFinished", true, null, null)]
    [InlineData("v1.20.2", "AllAlpha", false, null, null)]
    [InlineData("v1.20.2", "TTLAfterFinishes", true, "is not a feature gate of v1.20", "Did you mean TTLAfterFinished?")]
    [InlineData("v1.20.2", "SidecarContainers", true, "only from v1.28 on", "until the cluster runs v1.28")]
    [InlineData("v1.36.2", "SidecarContainers", true, null, null)]
    [InlineData("v1.36.2", "SidecarContainers", false, "can only be true from v1.33 on", "Remove it")]
    [InlineData("v1.37.0", "SidecarContainers", true, "v1.37 removed this feature gate", "before you upgrade")]
    [InlineData("v1.37.0", "WatchListCompression", false, null, null)]
    public void Check_OneGate_IsAsTheReleaseTakesIt(string version, string gate, bool value, string? what, string? remedy)
    {
        var problem = SpecRules.Check(With(version, gate, value), [], []).SingleOrDefault();

        Assert.Equal(what is null, problem is null);
        Assert.Contains(what ?? "", problem?.What ?? "", StringComparison.Ordinal);
        Assert.Contains(remedy ?? "", problem?.Remedy ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void Check_AKubeletIsTooOldForTheGate_IsRefusedWithItsNode()
    {
        var spec = With("v1.28.4", "SidecarContainers", true);

        var problem = Assert.Single(SpecRules.Check(spec, [], [new("w1", "v1.27.3"), new("cp1", "v1.28.4")]));

        Assert.Equal("the kubelet of w1 (v1.27.3) does not take this feature gate", problem.What);
    }

    /// <summary>What the oldest release itself lists: it hides those that are done or deprecated.</summary>
    [Fact]
    public void Table_GatesThatV120Lists_AreInIt()
    {
        string[] listed =
        [
            "APIListChunking",
            "AnyVolumeDataSource",
            "BoundServiceAccountTokenVolume",
            "CPUManager",
            "EphemeralContainers",
            "ServerSideApply",
            "WinDSR",
        ];

        Assert.All(listed, name => Assert.True(FeatureGateTable.Find(name)?.IsIn(20), name));
    }

    /// <summary>Every release brings some and takes some away: a table that was made from an older source would refuse good ones.</summary>
    [Fact]
    public void Table_LastCompleteMinor_HasGatesOfItsOwn()
    {
        Assert.Contains(FeatureGateTable.All, gate => gate.First == FeatureGateTable.LastCompleteMinor);
        Assert.Contains(FeatureGateTable.All, gate => gate.LockedSince == FeatureGateTable.LastCompleteMinor);
        Assert.Contains(FeatureGateTable.All, gate => gate.Last == FeatureGateTable.LastCompleteMinor - 1);
    }

    [Fact]
    public void Table_EveryGate_EndsAfterItBegins() => Assert.All(FeatureGateTable.All, gate =>
        {
            Assert.True(gate.First <= (gate.Last ?? int.MaxValue), gate.Name);
            Assert.True(gate.LockedSince is not { } locked || gate.IsIn(locked), gate.Name);
        });

    private static ControlPlaneSpec With(string version, string gate, bool value)
    {
        var spec = TestSpecs.Spec(version);
        spec.ApiServer.FeatureGates = new Dictionary<string, bool> { [gate] = value };
        return spec;
    }
}

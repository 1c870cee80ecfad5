using Cpctl.Api.Contract.Resources;
using Cpctl.Workstation.OnNode;

namespace Cpctl.Workstation.Tests.OnNode;

[Trait("Category", "Unit")]
public sealed class VerifiedMarkTests
{
    [Theory]
    [InlineData(VxlanMode.Always, VxlanMode.Always, "b a", true)]
    [InlineData(VxlanMode.Always, VxlanMode.Always, "a b c", false)]
    [InlineData(VxlanMode.CrossSubnet, VxlanMode.Always, "a b", false)]
    [InlineData(null, VxlanMode.Always, "a b", false)]
    [InlineData(VxlanMode.Always, null, "a b", true)]
    public void Covers_OnlyTheSameNodesWithoutANewNetwork(VxlanMode? before, VxlanMode? now, string nodes, bool expected) =>
        Assert.Equal(expected, VerifiedMark.Covers(Mark("a b", before), Mark(nodes, now)));

    private static string Mark(string uids, VxlanMode? vxlan) =>
        VerifiedMark.Of(
            uids.Split(' ').Select(uid => new ControlPlaneNode { Metadata = new() { Uid = uid } }),
            vxlan is { } mode ? new PodNetworkSpec { Vxlan = mode } : null
        );
}

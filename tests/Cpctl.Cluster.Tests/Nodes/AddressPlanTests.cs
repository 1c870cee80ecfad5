using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Nodes;

namespace Cpctl.Cluster.Tests.Nodes;

[Trait("Category", "Unit")]
public sealed class AddressPlanTests
{
    [Theory]
    [InlineData(null, "10.0.0.2", null, null)] // an older agent reports no address
    [InlineData("10.0.0.1", "10.0.0.2", null, null)]
    [InlineData("10.0.0.9", "10.0.0.2", "10.0.0.9", null)]
    [InlineData("10.0.0.2", "10.0.0.2", null, "10.0.0.2 is the address of cp2")]
    [InlineData("10.0.0.2", "10.0.0.7", "10.0.0.2", null)] // cp2 has moved, too
    public void For_WhatTheAgentSays_IsTakenOverUnlessAnotherNodeHasIt(string? said, string otherSaid, string? expected, string? refusal)
    {
        var node = Node("cp1", "10.0.0.1", said);

        Assert.Equal((expected, refusal), NodeAddressChangePlanner.For(node, [node, Node("cp2", "10.0.0.2", otherSaid)]));
    }

    [Fact]
    public void For_AWorker_IsLeftAsItIs()
    {
        var worker = Node("w1", "10.0.0.1", "10.0.0.9");
        worker = worker with { Spec = worker.Spec with { Role = NodeRoles.Worker } };

        Assert.Equal((null, null), NodeAddressChangePlanner.For(worker, [worker, Node("cp2", "10.0.0.2", "10.0.0.2")]));
    }

    private static ControlPlaneNode Node(string name, string ip, string? said) =>
        new()
        {
            Metadata = new ObjectMeta { Name = name },
            Spec = new ControlPlaneNodeSpec { Role = NodeRoles.ControlPlane, Ip = ip },
            Status = new ControlPlaneNodeStatus { Address = said },
        };
}

using Cpctl.Agent.ClusterApi;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Agent.Tests.ClusterApi;

[Trait("Category", "Unit")]
public sealed class MainLoopInputsTests
{
    [Fact]
    public void Node_ChangesWithItsSpec_NotWithTheAgentsOwnReport()
    {
        var node = new ControlPlaneNode();
        var reported = node with
        {
            Metadata = new() { ResourceVersion = "2" },
            Status = new() { CurrentRevision = 1 },
        };

        Assert.Equal(MainLoopInputs.Of(node), MainLoopInputs.Of(reported));
        Assert.NotEqual(MainLoopInputs.Of(node), MainLoopInputs.Of(node with { Spec = new() { TargetRevision = 2 } }));
    }

    [Fact]
    public void Cluster_ChangesWithMembersAndKeys_NotWithTheSummary()
    {
        Assert.Equal(Of(new()), Of(new() { LatestRevision = 2, RenewedBy = "cp2" }));
        Assert.NotEqual(Of(new() { Etcd = new() }), Of(new() { Etcd = new() { Members = [new() { Name = "cp2" }] } }));
        Assert.NotEqual(Of(new()), Of(new() { Keys = new() { Generation = 2 } }));

        static string Of(ControlPlaneStatus status) => MainLoopInputs.Of(new ControlPlane { Status = status });
    }
}

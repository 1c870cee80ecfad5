using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Nodes;

namespace Cpctl.Bootstrap.Tests.Nodes;

[Trait("Category", "Unit")]
public sealed class FirstRevisionProgressDescriberTests
{
    [Theory]
    [InlineData(false, "it is a learner", "the agent waits for etcd: it is a learner")]
    [InlineData(true, "it has no vote yet", "the agent waits for etcd: it has no vote yet")]
    [InlineData(false, null, "the agent waits for etcd: not ready")]
    [InlineData(true, null, "the agent has not committed the revision yet, and reports no unready component (phase Applying)")]
    public void Missing_AgentApplies_SaysWhatItWaitsFor(bool ready, string? message, string expected)
    {
        var etcd = new ComponentStatus
        {
            Name = "etcd",
            Ready = ready,
            Message = message,
        };
        var node = new ControlPlaneNode
        {
            Status = new ControlPlaneNodeStatus { Phase = "Applying", Components = [etcd] },
        };
        Assert.Equal(expected, FirstRevisionProgressDescriber.Missing(node));
    }
}

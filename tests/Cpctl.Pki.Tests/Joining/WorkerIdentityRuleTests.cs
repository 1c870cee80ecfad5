using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.Pki.Joining;

namespace Cpctl.Pki.Tests.Joining;

[Trait("Category", "Unit")]
public sealed class WorkerIdentityRuleTests
{
    [Theory]
    [InlineData("u1", "other", null)]
    [InlineData("u0", "other", "NodeRemoved")]
    [InlineData("u1", "u1", "NodeEvicted")]
    [InlineData("u1", "u2", "NodeEvicted")]
    [InlineData("u1", "u3", "NodeEvicted")]
    [InlineData("u3", "u1", "NodeEvicted")]
    public void Problem_ObjectWasRecreated_ItsFormerUidsStandForIt(string certified, string evicted, string? reason)
    {
        using var join = new JoinCase(NodeRole.Worker) { ControlPlaneNode = JoinCase.Worker("u3") };
        join.ControlPlaneNode.Metadata.Annotations = new Dictionary<string, string> { [WellKnownNames.FormerUidsAnnotation] = "u1,u2" };
        join.Evict("cp2", evicted);
        join.AskAsWorker(certified);

        Assert.Equal(reason, WorkerIdentityRule.Problem(join.Facts, "cp2")?.Reason);
    }
}

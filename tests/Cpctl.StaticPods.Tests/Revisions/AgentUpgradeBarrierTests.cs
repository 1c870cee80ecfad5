using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Revisions;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests.Revisions;

[Trait("Category", "Unit")]
public sealed class AgentUpgradeBarrierTests
{
    [Theory]
    [InlineData("an old agent is still to be replaced", true)]
    [InlineData("every agent checks", false)]
    [InlineData("the old agent has the latest revision", false)]
    [InlineData("the revision failed", false)]
    [InlineData("the spec was edited", false)]
    [InlineData("the image changes again", false)]
    [InlineData("a node is silent", false)]
    public void Holds_NewOperatorRendersDifferently_OnlyWhileTheAgentsAreBeingReplaced(string situation, bool expected)
    {
        var cluster = new FakeCluster(TestSpecs.Spec());
        var first = TestRevisions.First(TestSpecs.Spec(), TestSpecs.Facts with { CpctlImage = "cpctl:old" });
        var latest = Revision.After(first, RevisionRenderer.Render(TestSpecs.Spec(), TestSpecs.Facts with { Capabilities = [] }));
        cluster.PutNode(
            "cp1",
            target: 2,
            runs: situation == "the old agent has the latest revision" ? 2 : 1,
            failed: situation == "the revision failed" ? 2 : null,
            capabilities: situation == "every agent checks" ? null : []
        );
        var controlPlane = cluster.ControlPlane with
        {
            Status = new ControlPlaneStatus { ObservedGeneration = situation == "the spec was edited" ? 0 : 1 },
        };
        var content = situation == "the image changes again" ? first.Content : RevisionRenderer.Render(TestSpecs.Spec(), TestSpecs.Facts);
        var now = cluster.Time.GetUtcNow().AddHours(situation == "a node is silent" ? 1 : 0);

        Assert.Equal(expected, AgentUpgradeBarrier.Holds(controlPlane, latest, content, [cluster.Node("cp1")], now));
    }
}

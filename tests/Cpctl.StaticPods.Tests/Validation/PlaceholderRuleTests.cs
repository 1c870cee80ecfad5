using Cpctl.StaticPods.Validation;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests.Validation;

/// <summary>Text in double braces is filled in on each node.</summary>
[Trait("Category", "Unit")]
public sealed class PlaceholderRuleTests
{
    [Fact]
    public void Check_TextThatNoNodeCanFillIn_IsRefusedWithItsField()
    {
        var spec = TestSpecs.Spec();
        spec.ApiServer.ExtraFiles = new Dictionary<string, string> { ["webhook.yaml"] = "url: https://{{ host }}/" };

        var problem = Assert.Single(SpecRules.Check(spec, [], []));

        Assert.Equal(("spec.apiServer.extraFiles[\"webhook.yaml\"]", "contains {{ host }}"), (problem.Path, problem.What));
    }

    [Fact]
    public void Check_TheNodesOwnAddress_IsTaken()
    {
        var spec = TestSpecs.Spec();
        spec.Scheduler.ExtraArgs = new Dictionary<string, string> { ["bind-address"] = "{{nodeIP}}" };

        Assert.Empty(SpecRules.Check(spec, [], []));
    }
}

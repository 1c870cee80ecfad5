using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Validation;

namespace Cpctl.StaticPods.Tests.Validation;

[Trait("Category", "Unit")]
public sealed class PoolKubeletCompatibilityRuleTests
{
    private const string RemovedFlag = """{"extraArgs":{"pod-infra-container-image":"pause:3.10"}}""";

    [Theory]
    [InlineData("v1.34.1", RemovedFlag, null)]
    [InlineData("v1.35.0", RemovedFlag, "NodePool gpu: spec.kubelet.extraArgs.pod-infra-container-image")]
    [InlineData("v1.35.0", """{"maxPods":50}""", null)]
    [InlineData("v1.35.0", null, null)]
    public void Check_PoolOfANode_MustFitTheNextVersion(string next, string? settings, string? problem)
    {
        NodeKubeletInfo[] kubelets = [new("w1", "v1.34.1") { Pool = "gpu", PoolSettings = settings }, new("w2", "v1.34.1")];

        var problems = PoolKubeletCompatibilityRule.Check(
            new ControlPlaneSpec { Version = next },
            new ControlPlaneSpec { Version = "v1.34.1" },
            kubelets
        );

        Assert.Equal(problem, problems.SingleOrDefault()?.Path);
    }
}

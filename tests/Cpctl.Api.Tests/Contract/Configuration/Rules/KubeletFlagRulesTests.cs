using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Tests.Contract.Configuration.Rules;

/// <summary>Kubelet flags that would prevent its start or conflict with cpctl's settings are rejected in advance.</summary>
[Trait("Category", "Unit")]
public sealed class KubeletFlagRulesTests
{
    [Theory]
    [InlineData("kubeconfig", "Remove it")]
    [InlineData("hostname_override", "Remove it")]
    [InlineData("anonymous-auth", "Remove it")]
    [InlineData("container-runtime-endpoint", "--cri-socket")]
    [InlineData("feature-gates", "spec.apiServer.featureGates")]
    [InlineData("pod-infra-container-image", "spec.images.pause")]
    public void Check_FlagThatCpctlSets_SaysWhatToSetInstead(string flag, string remedy)
    {
        var problem = Assert.Single(Problems(flag, "x"));

        Assert.Equal($"spec.kubelet.extraArgs.{flag}", problem.Path);
        Assert.Contains("is set by cpctl", problem.What, StringComparison.Ordinal);
        Assert.Contains(remedy, problem.Remedy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("example.com/rack=7,team=blue")]
    [InlineData("topology.kubernetes.io/zone=a")]
    [InlineData("node.kubernetes.io/pool=fast,x.kubelet.kubernetes.io/y=")]
    [InlineData("mykubernetes.io/a=b")]
    [InlineData("example.com/host={{nodeName}}")]
    [InlineData("alone")]
    public void Check_LabelsThatAKubeletMayGive_AreFine(string labels) => Assert.Empty(Problems("node-labels", labels));

    [Theory]
    [InlineData("node-role.kubernetes.io/worker=", "node-role.kubernetes.io/worker")]
    [InlineData("team=blue,node-restriction.kubernetes.io/a=b", "node-restriction.kubernetes.io/a")]
    [InlineData("kubernetes.io/a=b", "kubernetes.io/a")]
    [InlineData("app.k8s.io/a=b", "app.k8s.io/a")]
    [InlineData("team=blue,", "\"\"")]
    [InlineData("team=-", "\"team=-\"")]
    [InlineData("a/b/c=d", "\"a/b/c=d\"")]
    public void Check_OtherLabels_AreRefusedByName(string labels, string name)
    {
        foreach (var flag in new[] { "node-labels", "node_labels" })
            Assert.Contains(name, Assert.Single(Problems(flag, labels)).What, StringComparison.Ordinal);
    }

    private static IReadOnlyList<ConfigProblem> Problems(string flag, string value) =>
        ControlPlaneRules.Check(
            new ControlPlaneSpec
            {
                Version = "v1.28.4",
                Kubelet = new KubeletSpec { ExtraArgs = new Dictionary<string, string> { [flag] = value } },
            }
        );
}

using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Tests.Contract.Configuration.Rules;

[Trait("Category", "Unit")]
public sealed class KubeProxyRulesTests
{
    // A file has no null fields; an object that was patched may have some.
    [Fact]
    public void Check_ConnectionTakenAway_IsRefused() =>
        Assert.Equal(
            "spec.kubeProxy.config.clientConnection",
            Assert.Single(Problems("v1.20.2", KubeProxyMode.Ipvs, """{"clientConnection": null}""")).Path
        );

    [Theory]
    [InlineData("v1.30.9", 1)]
    [InlineData("v1.31.0", 0)]
    public void Check_Nftables_NeedsItsRelease(string version, int problems) =>
        Assert.Equal(problems, Problems(version, KubeProxyMode.Nftables, "{}").Count);

    private static IReadOnlyList<ConfigProblem> Problems(string version, KubeProxyMode mode, string config) =>
        ControlPlaneRules.Check(
            new ControlPlaneSpec
            {
                Version = version,
                KubeProxy = new KubeProxySpec { Mode = mode, Config = JsonNode.Parse(config)!.AsObject() },
            }
        );
}

using System.Text.Json;
using Cpctl.Api.Contract.Checks;
using Cpctl.Cli.Upgrade;
using Cpctl.Cluster.UpgradeChecks;
using Cpctl.StaticPods.Upgrades;

namespace Cpctl.Cli.Tests.Upgrade;

[Trait("Category", "Unit")]
public sealed class UpgradeJsonTests
{
    [Theory]
    [InlineData(Severity.Error, "Wait.", """[{"level":"refused","about":"etcd","text":"old","remedy":"Wait.","mend":"Wait."}]""")]
    [InlineData(Severity.Warning, "", """[{"level":"warning","about":"etcd","text":"old"}]""")]
    [InlineData(Severity.Notice, "", """[{"level":"note","about":"etcd","text":"old"}]""")]
    public void Findings_OfPlanAndDiff_HaveTheReleasedFields(Severity severity, string remedy, string expected)
    {
        Finding[] findings = [new(severity, "etcd", "old", remedy)];

        var plan = JsonSerializer.SerializeToNode(new UpgradeReport(true, [], [], [], findings), UpgradeJson.Default.UpgradeReport)!;
        var diff = JsonSerializer.SerializeToNode(new SpecPreview(true, [], [], [], findings, []), UpgradeJson.Default.SpecPreview)!;

        Assert.Equal(expected, plan["findings"]!.ToJsonString());
        Assert.Equal(expected, diff["findings"]!.ToJsonString());
    }
}

using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Tests.Contract.Configuration.Schema;

/// <summary>cpctl's side of <see cref="CelRuleCase"/>; CelRefusalTests asks an API server.</summary>
[Trait("Category", "Unit")]
public sealed class CelRuleRatchetingTests
{
    private const string Version = "v1.30.0";

    [Fact]
    public void Cases_CheckedByCpctl_HaveTheSameLimits() => Assert.All(CelRuleCase.All, one =>
        {
            Assert.Empty(Problems(one.With(one.Accepted)));
            Assert.Contains(Problems(one.With(one.Refused)), problem =>
                problem.Path.StartsWith($"spec.{one.Field}", StringComparison.Ordinal)
            );
        });

    [Fact]
    public void Rules_AsInstalled_HaveACaseAndCheckOnlyEdits()
    {
        var rules = CrdCatalog
            .For(ReleaseVersion.Parse(Version))
            .SelectMany(CelRuleRatcheting.Objects)
            .Where(one => one.ContainsKey("rule"))
            .ToList();

        Assert.NotEmpty(rules);
        Assert.All(rules, rule =>
        {
            Assert.Contains("oldSelf", (string)rule["rule"]!, StringComparison.Ordinal);
            Assert.Contains(CelRuleCase.All.Concat(CelRuleCase.OfPools), one =>
                ((string)rule["message"]!).Contains(one.Message, StringComparison.Ordinal)
            );
        });
    }

    /// <summary>An API server skips a rule for edits where there is no old value, so a new section would not be checked.</summary>
    [Fact]
    public void Rules_OfTheSpec_AreOnFieldsThatAlwaysExist()
    {
        var optional =
            from section in CelRuleRatcheting.Objects(CrdCatalog.ControlPlaneSchema["properties"]!["spec"])
            from field in section["properties"] as JsonObject ?? []
            where field.Value!["default"] is null && CelRuleRatcheting.Objects(field.Value).Any(one => one.ContainsKey("rule"))
            select field.Key;

        Assert.Empty(optional);
    }

    private static IReadOnlyList<ConfigProblem> Problems(JsonNode file)
    {
        file["apiVersion"] = CpctlApiGroup.Current;
        file["kind"] = "ControlPlane";
        file["metadata"] = new JsonObject { ["name"] = ControlPlane.OnlyName };
        file["spec"]!["version"] = Version;
        var read = ClusterConfigReader.Read(file.ToJsonString(), "cluster.yaml");
        return read.Value is { } edited
            ? ControlPlaneRules.CheckChange(new ControlPlaneSpec { Version = Version }, edited.Spec)
            : read.Problems;
    }
}

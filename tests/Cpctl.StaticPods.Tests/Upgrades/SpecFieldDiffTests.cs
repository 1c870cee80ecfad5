using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Upgrades;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests.Upgrades;

[Trait("Category", "Unit")]
public sealed class SpecFieldDiffTests
{
    [Theory]
    [InlineData("ControlPlane")]
    [InlineData("NodePool")]
    public void Between_EachFieldOfTheSchemaWithAnotherValue_NamesIt(string kind)
    {
        var definition = CrdCatalog.All.Single(crd => (string?)crd["spec"]!["names"]!["kind"] == kind);
        var fields = Variants(definition["spec"]!["versions"]![0]!["schema"]!["openAPIV3Schema"]!["properties"]!["spec"]!, "spec").ToList();

        Assert.True(fields.Count > 20);
        Assert.All(fields, field =>
            Assert.Contains(Changes(field.One.AsObject(), field.Other.AsObject()), line =>
                line.StartsWith(field.Path, StringComparison.Ordinal)
            )
        );

        IEnumerable<string> Changes(JsonObject one, JsonObject other) =>
            kind == "NodePool"
                ? SpecFieldDiff.Between("spec", Pool(one), Pool(other))
                : SpecFieldDiff.Between(
                    KubectlApplyPrediction.Applied(TestSpecs.Spec(), one),
                    KubectlApplyPrediction.Applied(TestSpecs.Spec(), other)
                );

        static JsonNode? Pool(JsonObject spec) =>
            JsonSerializer.SerializeToNode(spec.Deserialize(ApiJson.Default.NodePoolSpec)!, ApiJson.Default.NodePoolSpec);
    }

    [Theory]
    [InlineData("""{"apiServer": {"extraFiles": {"a": "hunter2"}}}""")]
    [InlineData("""{"scheduler": {"extraEnv": {"A": "hunter2"}}}""")]
    [InlineData("""{"apiServer": {"extraArgs": {"oidc-client-secret": "hunter2"}}}""")]
    [InlineData("""{"registries": [{"host": "a", "mirrors": ["https://me:hunter2@b"]}]}""")]
    public void Between_ConfidentialValue_IsHidden(string fields)
    {
        var lines = string.Join('\n', SpecFieldDiff.Between("spec", null, JsonNode.Parse(fields)));

        Assert.Contains("none → (hidden)", lines, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", lines, StringComparison.Ordinal);
    }

    /// <summary>For each field below a schema, two values that differ only in that field.</summary>
    private static IEnumerable<(string Path, JsonNode One, JsonNode Other)> Variants(JsonNode schema, string path)
    {
        return (string?)schema["type"] switch
        {
            "array" => Variants(schema["items"]!, $"{path}[0]")
                .Select(item => (item.Path, (JsonNode)new JsonArray(item.One), (JsonNode)new JsonArray(item.Other))),
            "object" when schema["properties"] is JsonObject fields => fields.SelectMany(field => Within(field.Key, field.Value!)),
            "object" => Within("any", schema["additionalProperties"] as JsonObject ?? []),
            "boolean" => [(path, true, false)],
            "integer" or "number" => [(path, 1, 2)],
            _ when schema["enum"] is JsonArray { Count: > 1 } values => [(path, values[0]!.DeepClone(), values[1]!.DeepClone())],
            _ => [(path, "a", "b")],
        };

        IEnumerable<(string, JsonNode, JsonNode)> Within(string name, JsonNode inner) =>
            Variants(inner, $"{path}.{name}")
                .Select(field =>
                    (field.Path, (JsonNode)new JsonObject { [name] = field.One }, (JsonNode)new JsonObject { [name] = field.Other })
                );
    }
}

using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Validation;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests.Rendering;

/// <summary>The API server does not validate the components' configurations, so the operator may find any value in them.</summary>
[Trait("Category", "Unit")]
public sealed class FreeFormValueTests
{
    [Theory]
    [InlineData("null")]
    [InlineData("[null]")]
    [InlineData("{}")]
    [InlineData("1")]
    public void Spec_WithThisValueAnywhere_IsRefusedOrRendered(string value)
    {
        var whole = Yaml.Read(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "every-component.yaml")))!["spec"]!;
        var rendered = 0;

        Assert.All(Places(whole).Select(node => node.GetPath()).Index(), place =>
        {
            var fields = whole.DeepClone();
            Places(fields).ElementAt(place.Index).ReplaceWith(JsonNode.Parse(value));
            var spec = fields.Deserialize(ApiJson.Default.ControlPlaneSpec)!;
            if (SpecRules.Check(spec, running: [], kubelets: []).Count > 0)
                return;
            Assert.NotEmpty(TestSpecs.Filled(spec));
            rendered++;
        });
        Assert.NotEqual(0, rendered);
    }

    private static IEnumerable<JsonNode> Places(JsonNode spec) =>
        spec["apiServer"]!
            .AsObject()
            .Select(field => field.Value)
            .Concat([spec["kubelet"], spec["scheduler"]!["configuration"], spec["kubeProxy"]!["config"]])
            .OfType<JsonObject>()
            .SelectMany(Below);

    private static IEnumerable<JsonNode> Below(JsonNode node) =>
        ((node as JsonObject)?.Select(field => field.Value) ?? node as JsonArray ?? [])
            .OfType<JsonNode>()
            .SelectMany(child => Below(child).Prepend(child));
}

using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.Tests.Objects;

/// <summary>Whatever an API server stores can be written, listed and compared.</summary>
[Trait("Category", "Unit")]
public sealed class UnusualObjectTests
{
    [Theory]
    [InlineData("""{"steps":[null,80]}""", 0)]
    [InlineData("""[9223372036854775807,1e308,-0.0,1.0000000000000002]""", 0)]
    [InlineData("""{"a":1,"A":2,"":3,"kind":[],"items":7}""", 0)]
    [InlineData("\"\\u0000\\u001B\\uD83D\\uDE00\"", 0)]
    [InlineData("\"\\u0001\"", 9_990)]
    public async Task Object_UnusualSpec_SurvivesTheWholeWay(string value, int depth)
    {
        var spec = new string('[', depth) + value + new string(']', depth);
        var widget = Sample.Object("Widget shop/w", "items: 1, status: [null]");
        widget.Json["spec"] = StrictJson.ParseObject(Encoding.UTF8.GetBytes($"{{\"spec\":{spec}}}"))["spec"]!.DeepClone();
        var server = new ObjectServer(Sample.WidgetDefinition);
        using var client = server.Connect();
        var found = new List<ApiObject>();

        await client.WriteAsync(HttpMethod.Post, widget.Kind.Path("shop"), widget.Json, "test", Cancellation);
        var reader = await ObjectReader.OpenAsync(client, snapshot: null, Cancellation);
        await reader.VisitAsync(Sample.Selection("shop"), found.Add, Cancellation);

        var read = Assert.Single(found);
        Assert.Equal(spec, Encoding.UTF8.GetString(StrictJson.ToUtf8(read.Json["spec"]!)));
        Assert.True(JsonNode.DeepEquals(widget.Json["spec"], read.Json["spec"]));
        Assert.Contains("+spec:", ObjectDiff.Between(read.Name, null, read.Json, showsSecrets: false), StringComparison.Ordinal);
    }

    [Fact]
    public async Task VisitMetadata_ItemsAreOfAnotherKind_GetTheirOwnKindBack()
    {
        var partial = Sample.Object("Secret shop/key");
        (partial.Json["apiVersion"], partial.Json["kind"]) = ("meta.k8s.io/v1", "PartialObjectMetadata");
        var server = new ObjectServer(partial);
        using var client = server.Connect();
        var found = new List<ApiObject>();

        var reader = await ObjectReader.OpenAsync(client, snapshot: null, Cancellation);
        await reader.VisitMetadataAsync(Sample.Selection("shop"), found.Add, Cancellation);

        var read = Assert.Single(found);
        Assert.Equal("v1 Secret", $"{read.Text("apiVersion")} {read.Text("kind")}");
    }
}

using System.Text.Json.Nodes;
using Cpctl.Cluster.OwnObjects;

namespace Cpctl.Cluster.Tests.OwnObjects;

[Trait("Category", "Unit")]
public sealed class StuckNamespaceTests
{
    private const string Stuck = """
        {
          "metadata": { "deletionTimestamp": "2026-01-02T03:04:05Z" },
          "spec": { "finalizers": ["kubernetes"] },
          "status": { "conditions": [
            { "type": "NamespaceDeletionDiscoveryFailure", "status": "True" },
            { "type": "NamespaceContentRemaining", "status": "False" }
          ] }
        }
        """;

    [Fact]
    public void AwaitsOnlyDiscovery_EmptyNamespaceAndAnApiIsDown_IsTrue() => Assert.True(AwaitsOnlyDiscovery(Stuck));

    [Theory]
    [InlineData("deletionTimestamp", "creationTimestamp")]
    [InlineData("\"deletionTimestamp", "\"finalizers\": [\"example.com/a\"], \"deletionTimestamp")]
    [InlineData("\"kubernetes\"", "\"kubernetes\", \"example.com/a\"")]
    [InlineData("kubernetes", "example.com/a")]
    [InlineData("False", "True")]
    [InlineData("True", "False")]
    public void AwaitsOnlyDiscovery_AnyOtherState_IsFalse(string text, string replacement) =>
        Assert.False(AwaitsOnlyDiscovery(Stuck.Replace(text, replacement, StringComparison.Ordinal)));

    private static bool AwaitsOnlyDiscovery(string stored) => StuckNamespace.AwaitsOnlyDiscovery(JsonNode.Parse(stored)!.AsObject());
}

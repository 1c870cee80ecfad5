using System.Text;
using Cpctl.Bootstrap.Members;
using Cpctl.Recovery.Restore;

namespace Cpctl.Recovery.Tests.Restore;

[Trait("Category", "Unit")]
public sealed class FailedChangeWarningTests
{
    private const string Replaced = """{"id":"7","node":"cp9","hasLeft":true,"problem":"not ready"}""";

    [Theory]
    [InlineData("""{"failedRevision":7,"failureReason":"log:\nnoise\nbad flag"}""", "", "had failed on cp1: log: bad flag. ")]
    [InlineData("""{"lastGoodRevision":6}""", Replaced, "revision 7, had failed on cp9: not ready. ")]
    [InlineData("""{"failedRevision":6}""", """{"id":"7","node":"cp1"}""", "had not yet worked on any node. ")]
    public void LatestRevision_HadFailedOrWasUnderWay_IsNamed(string node, string canary, string text) =>
        Assert.Contains(text, Assert.Single(Warnings(node, canary)), StringComparison.Ordinal);

    [Fact]
    public void LatestRevision_WorkedSomewhere_IsNoWarning() => Assert.Empty(Warnings("""{"lastGoodRevision":7}""", Replaced));

    private static IEnumerable<string> Warnings(string node, string canary)
    {
        var facts = ControlPlaneInSnapshot.Of([
            Stored(
                "controlplanes/cluster",
                $$"""{"metadata":{"generation":3},"spec":{},"status":{"provenGeneration":2,"revisionCanaries":[{{canary}}]} }"""
            ),
            Stored("controlplanenodes/cp1", $$"""{"metadata":{"name":"cp1"},"spec":{"role":"control-plane"},"status":{{node}} }"""),
        ]);
        return FailedChangeWarning.Of(facts with { LatestRevision = 7 });

        static KeyValuePair<string, byte[]> Stored(string key, string json) =>
            new($"/registry/cpctl.dev/{key}", Encoding.UTF8.GetBytes(json));
    }
}

using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Recovery.Restore.TakeOver;

namespace Cpctl.Recovery.Tests.Restore.TakeOver;

[Trait("Category", "Unit")]
public sealed class TakeOverSettingsMergerTests
{
    [Theory]
    [InlineData(
        """{"version":"v1","backup":{"recipients":["stolen"]}}""",
        """{"version":"v2","backup":{"recipients":["new"],"schedule":"s"}}""",
        null,
        """{"version":"v1","backup":{"recipients":["new"],"schedule":"s","paused":true}}"""
    )]
    [InlineData(
        """{"backup":{"recipients":["stolen"],"destination":"patched"}}""",
        """{"backup":{"recipients":["new"],"destination":"old"}}""",
        """{"backup":{"destination":"patched"}}""",
        """{"backup":{"recipients":["new"],"destination":"patched"}}"""
    )]
    [InlineData("""{"updates":{"channel":"fast"}}""", "{}", null, """{"updates":{"channel":"fast","hold":true}}""")]
    public void Merge_RevokedSince_StaysRevoked(string restored, string present, string? patch, string expected)
    {
        var merged = JsonNode.Parse(TakeOverSettingsMerger.Merge(Stored(restored), Stored(present), patch))!;

        Assert.Equal((expected, 4), (merged["spec"]!.ToJsonString(), (int)merged["metadata"]!["generation"]!));
    }

    [Fact]
    public void Merge_OnlyTheRestoresPauseDiffers_WritesNothing() =>
        Assert.Null(
            TakeOverSettingsMerger.Merge(
                Stored("""{"backup":{"schedule":"s","paused":true}}"""),
                Stored("""{"backup":{"schedule":"s","paused":false}}"""),
                patch: null
            )
        );

    private static byte[] Stored(string spec) => Encoding.UTF8.GetBytes($$"""{"metadata":{"generation":3},"spec":{{spec}} }""");
}

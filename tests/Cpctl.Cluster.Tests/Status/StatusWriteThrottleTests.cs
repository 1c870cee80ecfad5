using System.Text.Json.Nodes;
using Cpctl.Cluster.Status;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Cluster.Tests.Status;

[Trait("Category", "Unit")]
public sealed class StatusWriteThrottleTests
{
    private const string Status = """
        {
          "observedGeneration": 7,
          "conditions": [{"type": "Ready", "status": "False", "reason": "RollingOut", "message": "cp1 applies"}],
          "nodes": [{"phase": "Applying"}],
          "rollouts": [{"changing": ["w1"]}]
        }
        """;

    [Theory]
    [InlineData("cp1", "cp2", true)]
    [InlineData("Applying", "Verifying", true)]
    [InlineData("False", "True", false)]
    [InlineData("RollingOut", "ChangeFailed", false)]
    [InlineData("7", "8", false)]
    [InlineData("w1", "w2", false)]
    public void Change_SoonAfterAWrite_WaitsOnlyIfItIsADetail(string before, string after, bool waits)
    {
        var time = new FakeTimeProvider();
        var throttle = new StatusWriteThrottle(time);
        var changed = JsonNode.Parse(Status.Replace(before, after, StringComparison.Ordinal))!.AsObject();
        throttle.Written(JsonNode.Parse(Status)!.AsObject());

        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(waits ? TimeSpan.FromSeconds(2) : null, throttle.DelayOf(changed));
        time.Advance(TimeSpan.FromSeconds(2));
        Assert.Null(throttle.DelayOf(changed));
    }
}

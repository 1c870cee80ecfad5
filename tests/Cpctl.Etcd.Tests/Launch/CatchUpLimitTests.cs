using Cpctl.Etcd.Launch;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Etcd.Tests.Launch;

[Trait("Category", "Unit")]
public sealed class CatchUpLimitTests
{
    [Fact]
    public async Task Run_EtcdNeitherLogsNorReceivesData_IsEndedSoThatItStartsAgain()
    {
        var time = new FakeTimeProvider();
        using var log = new StringWriter();

        var run = LearnerCatchUpRunner.RunAsync(["/bin/sh", "-c", "exec sleep 600"], () => 0, log, time);
        time.Advance(TimeSpan.FromSeconds(30));

        Assert.Null(await run);
        Assert.Contains("did not finish in time", log.ToString(), StringComparison.Ordinal);
    }
}

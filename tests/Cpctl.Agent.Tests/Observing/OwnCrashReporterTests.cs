using Cpctl.Agent.Observing;
using Cpctl.Agent.Planning;
using Cpctl.Agent.Tests.Planning;
using Cpctl.KubeClient.Runtime;

namespace Cpctl.Agent.Tests.Observing;

[Trait("Category", "Unit")]
public sealed class OwnCrashReporterTests
{
    [Theory]
    [InlineData(2, true, 137, 30, true)]
    [InlineData(1, true, 137, 30, false)]
    [InlineData(2, false, 255, 30, false)]
    [InlineData(2, true, 0, 30, false)]
    [InlineData(2, true, 137, 120, false)]
    public void Report_AfterARestart_NamesRepeatedCrashesForTwoMinutes(int restarts, bool keptSandbox, int code, int ran, bool isNamed)
    {
        var (failures, start, self) = (
            new FailureTracker(TimeProvider.System),
            DateTimeOffset.UnixEpoch,
            Observations.Settled.SelfPodName!
        );
        var node = Observations.Settled with
        {
            Pods = [new RuntimePod(self, 2, start, IsAlive: true, "c2", restarts, LastExit: null) { HasKeptSandbox = keptSandbox }],
            Ends = new Dictionary<string, IReadOnlyList<ContainerTermination>>
            {
                [self] = [new("c1", code, start.AddSeconds(-ran), start)],
            },
        };

        OwnCrashReporter.Report(node with { ObservedAt = start.AddSeconds(119) }, failures);
        Assert.Equal(isNamed, failures.Lasting.Count > 0);
        OwnCrashReporter.Report(node with { ObservedAt = start.AddSeconds(120) }, failures);
        Assert.Empty(failures.Lasting);
        OwnCrashReporter.Report(node with { ObservedAt = start.AddHours(-1), AgentUptime = TimeSpan.FromSeconds(120) }, failures);
        Assert.Empty(failures.Lasting);
    }
}

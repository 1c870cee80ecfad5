using Cpctl.Agent.Observing;
using Cpctl.Agent.Tests.Simulated;
using Cpctl.Api.Contract.Configuration;
using Cpctl.NodeLocal.Tests;

namespace Cpctl.Agent.Tests.Observing;

[Trait("Category", "Unit")]
public sealed class ExitCauseFinderTests
{
    [Theory]
    [InlineData("Error", "started|E0102 03:04:05.000006 1 run.go:72] bind: address already in use| ", "bind: address already in use")]
    [InlineData("Error", "panic: out of range [recovered]|\tpanic: again|goroutine 1:|\tmain.go:7", "panic: out of range [recovered]")]
    [InlineData("Error", "F0102 03:04:05.000006 1 server.go:2] leaderelection lost|goroutine 1:", "leaderelection lost")]
    [InlineData("Error", """{"level":"fatal","msg":"no space"}|closed""", """{"level":"fatal","msg":"no space"}""")]
    [InlineData("OOMKilled", "serving", "OOMKilled")]
    [InlineData("Error", "", null)]
    public void Of_AnExit_IsTheLineThatExplainsIt(string reason, string log, string? expected) =>
        Assert.Equal(expected, ExitCauseFinder.Of(reason, "", log.Split('|')));

    [Fact]
    public async Task Status_AComponentKeepsEnding_QuotesItsLog()
    {
        using var node = await new Simulation().AfterFirstRevisionAsync();
        TemporaryNode.Write(
            Path.Combine(node.Paths.PodLogsDirectory, "kube-scheduler.log"),
            "2026-01-02T03:04:05Z stderr F Error: configmaps is forbidden\n"
        );
        node.Node.Crashing.Add(ComponentNames.Scheduler);
        node.Reboot();

        await node.UntilAsync(() => Message()?.Contains("exited", StringComparison.Ordinal) == true);

        Assert.EndsWith("exited with code 3: \"Error: configmaps is forbidden\"", Message(), StringComparison.Ordinal);

        string? Message() => node.Report!.Node.Status!.Components.Single(one => one.Name == ComponentNames.Scheduler).Message;
    }
}

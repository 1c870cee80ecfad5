using Cpctl.EndToEnd.Tests.Rollouts;

namespace Cpctl.EndToEnd.Tests.Machines;

/// <summary>A control-plane node reboots through logind while its kubelet delays the shutdown and stops the pods itself.</summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Nodes")]
[Trait("Category", "Full")]
public sealed class GracefulShutdownTests(SharedCluster cluster)
{
    [Fact]
    public async Task Reboot_WithShutdownGracePeriodUnderLoad_FailsNoRequest()
    {
        var (edit, node) = (cluster.Edit(), cluster.Nodes[2]);
        await SetPeriodAsync("30s");
        await Eventually.ContainsAsync("the kubelet delays shutdowns", TimeSpan.FromMinutes(2), "kubelet", () =>
            node.BashAsync("systemd-inhibit --list")
        );
        await node.BashAsync("touch /run/before-the-reboot");
        var lines = (await node.BashAsync("wc -l < /var/lib/cpctl/journal/agent.jsonl")).Trim();
        await using var load = await cluster.LoadAsync();

        await node.BashAsync("systemd-run --on-active=1 --timer-property=AccuracySec=100ms systemctl reboot");

        await Eventually.RetryAsync($"{node.Name} has booted", TimeSpan.FromMinutes(4), () =>
            node.BashAsync("test ! -e /run/before-the-reboot")
        );
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
        var report = await load.StopAsync(TimeSpan.Zero, Cancellation);

        // Clients that name this very node, and nothing else, have no API server while it boots.
        var others = report with
        {
            Api = [.. report.Api.Where(way => !way.Name.StartsWith(node.Name, StringComparison.Ordinal))],
            Watches = [.. report.Watches.Where(way => !way.Events.Name.StartsWith(node.Name, StringComparison.Ordinal))],
            Findings = [.. report.Findings.Where(finding => !finding.Contains($"as seen by {node.Name} ", StringComparison.Ordinal))],
        };
        Assert.Empty(others.Faults());
        await node.BashAsync("test -s /var/lib/kubelet/graceful_node_shutdown_state");
        Assert.Contains(
            "stop kube-apiserver for the shutdown",
            await node.BashAsync($"tail -n +{lines} /var/lib/cpctl/journal/agent.jsonl"),
            StringComparison.Ordinal
        );
        await SetPeriodAsync(null);

        async Task SetPeriodAsync(string? period)
        {
            var before = await edit.SettledAsync();
            await edit.SetAsync("kubelet", "shutdownGracePeriod", period, Cancellation);
            await edit.WaitForRolloutAsync(before, RolloutSteps.WaitLimit, Cancellation);
        }
    }
}

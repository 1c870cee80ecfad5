using System.Diagnostics;
using System.Text.Json.Nodes;
using Cpctl.Dev.Benchmarks.Installs;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Clusters;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Load;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.Dev.Benchmarks.Rollouts;

/// <summary>
/// Replaces etcd members under load: a live one, whose successor joins before it leaves, and one whose machine and disk are lost. Measures
/// the time until there are three voters again, and the effect on clients of the remaining nodes.
/// </summary>
internal sealed class ReplaceBenchmark(string? version, LoadOptions load, Progress progress)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        var toolchain = await Toolchain.PrepareAsync(version, progress, cancellationToken);
        var report = new RolloutReport(Console.Out, toolchain);
        using var cluster = new Cluster(ClusterSettings.Benchmark, progress);
        try
        {
            var nodes = await FreshNodes.AddAsync(cluster, toolchain, 3, progress, cancellationToken);
            await new CpctlInstallation(cluster, toolchain, progress).InstallAsync(nodes, cancellationToken);
            Node[] staying = [nodes[0], nodes[1]];
            var installer = new Installer(cluster, toolchain, progress);
            var fourth = await cluster.AddNodeAsync("cp4", toolchain, cancellationToken: cancellationToken);
            await MeasureAsync("a living member replaced: cp4 joins, cp3 goes", async () =>
            {
                await installer.JoinAsync(nodes[0], [fourth], cancellationToken: cancellationToken);
                await nodes[0].ShellAsync("cpctl node replace cp3 cp4", cancellationToken);
                await VotersAsync(nodes[0], "cp1 cp2 cp4", cancellationToken);
            });
            await cluster.RemoveNodeAsync("cp3", cancellationToken);
            var fifth = await cluster.AddNodeAsync("cp5", toolchain, cancellationToken: cancellationToken);
            await MeasureAsync("a machine lost with its disk: cp4 goes, its Node is deleted, cp5 joins", async () =>
            {
                await cluster.RemoveNodeAsync("cp4", cancellationToken);
                await nodes[0].ShellAsync("kubectl --kubeconfig /etc/kubernetes/admin.conf delete node cp4", cancellationToken);
                await installer.JoinAsync(nodes[0], [fifth], cancellationToken: cancellationToken);
                await VotersAsync(nodes[0], "cp1 cp2 cp5", cancellationToken);
            });
            return report.Write() ? 0 : 1;

            async Task MeasureAsync(string what, Func<Task> replace) =>
                report.Add(3, await RolloutMeasurement.TakeAsync(what, staying, balancer: null, load, replace, cancellationToken));
        }
        finally
        {
            await cluster.RemoveAsync(CancellationToken.None);
        }
    }

    private static async Task VotersAsync(Node asked, string expected, CancellationToken cancellationToken)
    {
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            var items = JsonNode.Parse(await asked.ShellAsync("cpctl etcd members -o json", cancellationToken))!["items"]!.AsArray();
            var voters = items
                .Where(item => (string?)item!["role"] != "learner" && (bool?)item["healthy"] == true)
                .Select(item => (string)item!["name"]!);
            var found = string.Join(' ', voters.Order(StringComparer.Ordinal));
            if (found == expected && items.Count == expected.Split(' ').Length)
                return;
            if (Stopwatch.GetElapsedTime(started) > Limit)
                throw new InvalidOperationException($"The voters are {found}, not {expected}, after {Limit.TotalMinutes} minutes.");
            await Task.Delay(PollInterval, TimeProvider.System, cancellationToken);
        }
    }
}

using System.Diagnostics;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Clusters;
using Cpctl.DevCluster.Failover;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.Dev.Benchmarks.Endpoints;

/// <summary>Three control-plane nodes with two virtual addresses, cpctl's and keepalived's, and a worker.</summary>
/// <param name="Target">The node that the worker's local endpoint prefers, so that a fault there affects all three routes.</param>
/// <param name="Others">The other control-plane nodes.</param>
/// <param name="Worker">The worker. Port 6443 of <see cref="ClusterSettings.RelayAddress"/> forwards to its local endpoint.</param>
internal sealed record FailoverCluster(ClusterSettings Settings, Node Target, IReadOnlyList<Node> Others, Node Worker)
{
    private const string ServersFile = "/var/lib/cpctl/api-servers";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(6);

    public IReadOnlyList<Node> Nodes => [Target, .. Others];

    public static async Task<FailoverCluster> InstallAsync(
        Cluster cluster,
        Toolchain toolchain,
        Progress progress,
        CancellationToken cancellationToken
    )
    {
        await cluster.RemoveAsync(cancellationToken);
        var nodes = new List<Node>();
        foreach (var name in new[] { "cp1", "cp2", "cp3" })
            nodes.Add(await cluster.AddNodeAsync(name, toolchain, cancellationToken: cancellationToken));
        var worker = await cluster.AddNodeAsync("w1", toolchain, cancellationToken: cancellationToken);
        var settings = cluster.Settings;
        var installer = new Installer(cluster, toolchain, progress) { VirtualAddress = settings.VirtualAddress };
        await installer.BootstrapAsync(
            nodes[0],
            file => file["spec"]!["certSANs"] = new JsonArray(settings.SecondVirtualAddress, settings.RelayAddress),
            cancellationToken
        );
        await installer.JoinAsync(nodes[0], nodes[1..], cancellationToken: cancellationToken);
        await installer.JoinAsync(nodes[0], [worker], worker: true, cancellationToken);
        await Keepalived.StartAsync(nodes, settings.SecondVirtualAddress, cancellationToken);
        await worker.ShellAsync($"ip addr add {settings.RelayAddress}/32 dev eth0", cancellationToken);
        await worker.ShellAsync(
            $"systemd-run socat TCP-LISTEN:{ComponentPorts.ApiServer},fork,nodelay TCP:127.0.0.1:{ComponentPorts.LocalEndpoint},nodelay",
            cancellationToken
        );

        var listsAll = string.Join(" && ", nodes.Select(node => $"grep -qF //{node.Address}: {ServersFile}"));
        await UntilAsync("the worker lists all servers", () => SucceedsAsync(worker, listsAll), cancellationToken);
        var preferred = new Uri(await worker.ShellAsync($"grep -m1 ^https {ServersFile}", cancellationToken)).Host;
        var target = nodes.Single(node => node.Address == preferred);
        return new FailoverCluster(settings, target, [.. nodes.Except([target])], worker);
    }

    /// <summary>Waits until the last fault is over, and moves both virtual addresses to <see cref="Target"/>.</summary>
    public async Task ResetAsync(CancellationToken cancellationToken)
    {
        foreach (var node in Nodes)
        {
            var check =
                $"curl -fs -m 2 http://127.0.0.1:{ComponentPorts.Agent}/readyz && curl -fsk -m 2 https://127.0.0.1:{ComponentPorts.ApiServer}/readyz";
            await UntilAsync($"{node.Name} is ready", () => SucceedsAsync(node, check), cancellationToken);
        }

        await Task.WhenAll(Others.Select(node => NodeFault.CheckFails.BeginAsync(node, [])));
        foreach (var address in new[] { Settings.VirtualAddress, Settings.SecondVirtualAddress })
        {
            await UntilAsync(
                $"{Target.Name} has {address}",
                async () => (await AddressHolders.OfAsync(address, Nodes, cancellationToken)).SequenceEqual([Target]),
                cancellationToken
            );
        }

        await Task.WhenAll(Others.Select(node => NodeFault.CheckFails.EndAsync(node, [])));
        var isUsed = $"curl -s http://127.0.0.1:{ComponentPorts.Agent}/metrics | grep -q '_server_ready.*{Target.Address}:.* 1$'";
        await UntilAsync($"the worker uses {Target.Name}", () => SucceedsAsync(Worker, isUsed), cancellationToken);
    }

    private static async Task<bool> SucceedsAsync(Node node, string script) => (await node.ExecAsync(["bash", "-c", script])).ExitCode == 0;

    private static async Task UntilAsync(string what, Func<Task<bool>> holds, CancellationToken cancellationToken)
    {
        var watch = Stopwatch.StartNew();
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        while (!await holds())
        {
            if (watch.Elapsed > Limit)
                throw new TimeoutException($"{what}: not within {Limit.TotalMinutes} minutes");
            await timer.WaitForNextTickAsync(cancellationToken);
        }
    }
}

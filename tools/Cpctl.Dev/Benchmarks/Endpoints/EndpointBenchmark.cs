using Cpctl.Dev.Benchmarks.Rollouts;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Clusters;
using Cpctl.DevCluster.Failover;
using Cpctl.DevCluster.Load;

namespace Cpctl.Dev.Benchmarks.Endpoints;

/// <summary>
/// Measures how a node's fault affects its clients, on three routes at the same time: cpctl's virtual address, keepalived's on the same
/// nodes, and a worker's local endpoint.
/// </summary>
internal sealed class EndpointBenchmark(string? version, IReadOnlyCollection<string> names, Progress progress)
{
    private const int RequestsPerSecond = 10;

    /// <summary>The timeout is short, so that a gap measures the endpoint and not a client waiting for a lost response.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The pause before a fault, which lets the other nodes pass their health checks, and after it.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan FaultDuration = TimeSpan.FromSeconds(14);

    public static IReadOnlyList<NodeFault> Faults { get; } =
    [
        .. new[] { RolloutScenario.ApiServerSetting, RolloutScenario.EtcdSetting }.Select(rollout => new NodeFault(
            $"{rollout.Name}-rollout",
            (node, others) => rollout.RunAsync([node, .. others], CancellationToken.None),
            (_, _) => Task.CompletedTask
        )),
        .. NodeFault.Passing,
        NodeFault.AllButOneSlow,
        .. NodeFault.Restarting,
    ];

    /// <returns>1 when an acknowledged write was lost, or two nodes had cpctl's address.</returns>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        var toolchain = await Toolchain.PrepareAsync(version, progress, cancellationToken);
        await TestTools.PrepareAsync(progress, cancellationToken);
        using var machines = new Cluster(ClusterSettings.Benchmark, progress);
        try
        {
            var cluster = await FailoverCluster.InstallAsync(machines, toolchain, progress, cancellationToken);
            using var access = await LoadAccess.PrepareAsync(cluster.Target, cancellationToken);
            var ledger = new WriteLedger();
            Console.WriteLine($"\n{toolchain.Versions}");
            Console.WriteLine(
                "Longest gap and failed requests, on new connections / on a kept one. Two holders: ARP requests that two nodes answered.\n"
            );
            Console.WriteLine(
                "| fault | virtual address | keepalived | local endpoint | two holders: cpctl, keepalived |\n|---|---|---|---|---|"
            );
            var conflicts = 0;
            foreach (var fault in Faults.SelectMany(fault => Enumerable.Repeat(fault, names.Count(name => name == fault.Name))))
                conflicts += (await MeasureAsync(cluster, fault, access.User, ledger, cancellationToken)).Conflicts;

            var lost = LoadVerification.Missing(
                "writes",
                ledger,
                await LoadVerification.ObjectsAsync(cluster.Others[0], cancellationToken)
            );
            Console.WriteLine($"\n{lost ?? $"{ledger.Count} acknowledged writes, none lost"}");
            return lost is null && conflicts == 0 ? 0 : 1;
        }
        finally
        {
            await machines.RemoveAsync(CancellationToken.None);
        }
    }

    /// <summary>Causes one fault, and prints its row of the table.</summary>
    /// <returns>
    /// The longest gaps on new connections to cpctl's and to keepalived's address, in seconds, and the number of ARP probes for cpctl's
    /// address that two nodes answered.
    /// </returns>
    public static async Task<(double Ours, double Theirs, int Conflicts)> MeasureAsync(
        FailoverCluster cluster,
        NodeFault fault,
        LoadUser user,
        WriteLedger ledger,
        CancellationToken cancellationToken
    )
    {
        await cluster.ResetAsync(cancellationToken);
        await using var ours = new AddressMonitor(cluster.Settings.VirtualAddress);
        await using var theirs = new AddressMonitor(cluster.Settings.SecondVirtualAddress);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        string[] hosts = [cluster.Settings.VirtualAddress, cluster.Settings.SecondVirtualAddress, cluster.Settings.RelayAddress];
        var probing = Task.WhenAll(hosts.Select(host => Task.WhenAll(ProbeAsync(host, false), ProbeAsync(host, true))));

        await Task.Delay(Rest, TimeProvider.System, cancellationToken);
        await Task.WhenAll(
            fault.BeginAsync(cluster.Target, cluster.Others),
            Task.Delay(FaultDuration, TimeProvider.System, cancellationToken)
        );
        await fault.EndAsync(cluster.Target, cluster.Others);
        stop.CancelAfter(Rest);
        var routes = await probing;
        var cells = routes.Select(route => string.Join(" / ", route.Select(probe => $"{probe.Seconds:0.0} s, {probe.Failed}")));
        Console.WriteLine($"| {fault.Name} | {string.Join(" | ", cells)} | {ours.Conflicts}, {theirs.Conflicts} |");
        return (routes[0][0].Seconds, routes[1][0].Seconds, ours.Conflicts);

        async Task<(double Seconds, int Failed)> ProbeAsync(string host, bool keepsConnection)
        {
            var clock = new LoadClock(TimeProvider.System);
            using var http = user.Connect(keepsConnection, RequestTimeout);
            var prober = new ApiProber(new ApiRoute("failover", () => host, keepsConnection), http, ledger, clock);
            await prober.RunAsync(RequestsPerSecond, stop.Token);
            var attempts = prober.Log.Attempts().ToLookup(attempt => attempt.Failure is null, attempt => attempt.Ended);
            return (Gap.Longest(attempts[true], Rest / 2, clock.Now).Length.TotalSeconds, attempts[false].Count());
        }
    }
}

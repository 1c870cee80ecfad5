using Cpctl.Dev.Benchmarks.Results;
using Cpctl.Dev.Benchmarks.Suite;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Load;

namespace Cpctl.Dev.Benchmarks.Endpoints;

/// <summary>Cuts the power of the node that holds the virtual address, and measures the gap for clients with new connections.</summary>
internal sealed class FailoverGroup(SuiteOptions options) : IBenchmarkGroup
{
    private static readonly Row LongestGap = new(
        "failover-gap",
        "the virtual address after its holder loses power: longest gap",
        Unit.Seconds,
        Goal.AtMost(10),
        "keepalived"
    );

    private static readonly Row Conflicts = new("failover-holders", "ARP requests that two nodes answered", Unit.Failures, Goal.AtMost(0));

    public string Name => "failover";

    public IReadOnlyList<Row> Rows => [LongestGap, Conflicts];

    public async Task MeasureAsync(SharedCluster shared, Measurements measured, CancellationToken cancellationToken)
    {
        shared.Forget();
        await TestTools.PrepareAsync(shared.Progress, cancellationToken);
        var cluster = await FailoverCluster.InstallAsync(shared.Cluster, shared.Toolchain, shared.Progress, cancellationToken);
        using var access = await LoadAccess.PrepareAsync(cluster.Target, cancellationToken);
        var (fault, ledger) = (EndpointBenchmark.Faults.Single(one => one.Name == "power-cut"), new WriteLedger());
        for (var round = 0; round < options.Rounds; round++)
        {
            var (ours, theirs, conflicts) = await EndpointBenchmark.MeasureAsync(cluster, fault, access.User, ledger, cancellationToken);
            measured.Add(LongestGap, ours, theirs);
            measured.Add(Conflicts, conflicts);
        }
    }
}

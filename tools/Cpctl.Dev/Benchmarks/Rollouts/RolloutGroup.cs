using System.Diagnostics;
using Cpctl.Dev.Benchmarks.Results;
using Cpctl.Dev.Benchmarks.Suite;

namespace Cpctl.Dev.Benchmarks.Rollouts;

/// <summary>
/// Rolls out setting changes on three nodes, without clients and under load. The etcd change restarts every member, including the leader.
/// </summary>
internal sealed class RolloutGroup(SuiteOptions options) : IBenchmarkGroup
{
    private static readonly Row WithoutClients = new(
        "setting-three-idle",
        "API-server setting on three nodes, no clients",
        Unit.Seconds,
        Goal.AtMost(40)
    );
    private static readonly ChangeRows ApiServer = new(
        "api-server-setting-three",
        "API-server setting on three nodes",
        failed: Goal.AtMost(0)
    );
    private static readonly ChangeRows Etcd = new("etcd-setting-three", "etcd setting on three nodes", failed: Goal.AtMost(0));
    private static readonly Row WriteGap = new(
        "leader-write-gap",
        "leader restarted by that rollout: longest write gap of any client of etcd",
        Unit.Milliseconds,
        null,
        "the same clients at rest"
    );

    public string Name => "rollout-three";

    public IReadOnlyList<Row> Rows => [WithoutClients, .. ApiServer.All, .. Etcd.All, WriteGap];

    public async Task MeasureAsync(SharedCluster shared, Measurements measured, CancellationToken cancellationToken)
    {
        var nodes = await shared.SettledAsync(3, cancellationToken);
        for (var round = 0; round < options.Rounds; round++)
        {
            var watch = Stopwatch.StartNew();
            await RolloutScenario.ApiServerSetting.RunAsync(nodes, cancellationToken);
            measured.Add(WithoutClients, watch.Elapsed.TotalSeconds);
        }
        for (var round = 0; round < options.Rounds; round++)
            ApiServer.Add(measured, await RollOutAsync(RolloutScenario.ApiServerSetting), shared.Progress);
        for (var round = 0; round < options.Rounds; round++)
        {
            var change = await RollOutAsync(RolloutScenario.EtcdSetting);
            Etcd.Add(measured, change, shared.Progress);
            measured.Add(WriteGap, change.During.WorstEtcdClientGap.TotalMilliseconds, change.AtRest.WorstEtcdClientGap.TotalMilliseconds);
        }

        Task<RolloutMeasurement> RollOutAsync(RolloutScenario scenario) =>
            shared.Progress.StepAsync(scenario.What, () =>
                scenario.MeasureAsync(nodes, shared.Cluster.LoadBalancer.Address, options.Load, cancellationToken)
            );
    }
}

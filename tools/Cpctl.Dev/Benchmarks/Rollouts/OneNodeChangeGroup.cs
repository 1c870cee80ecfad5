using Cpctl.Dev.Benchmarks.Installs;
using Cpctl.Dev.Benchmarks.Results;
using Cpctl.Dev.Benchmarks.Suite;
using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.Dev.Benchmarks.Rollouts;

/// <summary>Measures an operation that interrupts etcd in a one-node cluster under load.</summary>
/// <param name="prepare">Returns the node and the scenario for one round.</param>
internal sealed class OneNodeChangeGroup(
    SuiteOptions options,
    string name,
    ChangeRows rows,
    Func<SharedCluster, CancellationToken, Task<(Node Node, RolloutScenario Scenario)>> prepare
) : IBenchmarkGroup
{
    public string Name => name;

    public IReadOnlyList<Row> Rows => rows.All;

    public static OneNodeChangeGroup Setting(SuiteOptions options) =>
        new(options, "rollout-one", Restart("etcd-setting-one", "etcd setting on one node"), async (shared, cancellationToken) =>
            ((await shared.InstalledAsync(1, cancellationToken))[0], RolloutScenario.EtcdSetting)
        );

    public static OneNodeChangeGroup Upgrade(SuiteOptions options) =>
        new(options, "upgrade", Restart("etcd-upgrade-one", "etcd upgrade on one node"), InstallOlderAsync);

    /// <summary>Defragments a filled database; an empty one would finish before any client noticed.</summary>
    public static OneNodeChangeGroup Defragmentation(SuiteOptions options) =>
        new(
            options,
            "defrag",
            new ChangeRows($"defrag-{options.Small}", $"defragmentation of {options.Small} MB on one node"),
            async (shared, cancellationToken) =>
                ((await shared.FilledAsync(options.Small, cancellationToken)).Node, RolloutScenario.Defragmentation)
        );

    public async Task MeasureAsync(SharedCluster shared, Measurements measured, CancellationToken cancellationToken)
    {
        for (var round = 0; round < options.Rounds; round++)
        {
            var (node, scenario) = await prepare(shared, cancellationToken);
            rows.Add(
                measured,
                await shared.Progress.StepAsync(scenario.What, () =>
                    scenario.MeasureAsync([node], balancer: null, options.Load, cancellationToken)
                ),
                shared.Progress
            );
        }
    }

    /// <summary>Installs a new cluster with the older etcd for each round, because the upgrade can't be undone.</summary>
    private static async Task<(Node, RolloutScenario)> InstallOlderAsync(SharedCluster shared, CancellationToken cancellationToken)
    {
        var present = shared.Toolchain;
        var older = await present.WithOlderEtcdAsync(shared.Progress, cancellationToken);
        shared.Forget();
        var nodes = await FreshNodes.AddAsync(shared.Cluster, older, 1, shared.Progress, cancellationToken);
        await shared.Cluster.ImportAsync(
            present.Images.Where(image => image.Name == ImageNames.Etcd(present.Etcd.Version)),
            cancellationToken
        );
        await new CpctlInstallation(shared.Cluster, older, shared.Progress).InstallAsync(nodes, cancellationToken);
        return (nodes[0], RolloutScenario.EtcdUpgrade(present.Etcd.Version));
    }

    private static ChangeRows Restart(string id, string work) => new(id, work, wait: Goal.AtMost(1500), failed: Goal.AtMost(0));
}

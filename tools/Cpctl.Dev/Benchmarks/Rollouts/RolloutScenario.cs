using System.Text.Json.Nodes;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Load;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.Dev.Benchmarks.Rollouts;

/// <summary>An operation that is performed on a control plane under load.</summary>
/// <param name="Name">The name on the command line.</param>
/// <param name="What">The description in the report.</param>
/// <param name="NeedsPeers">Whether the scenario needs more than one etcd member.</param>
/// <param name="RunAsync">Performs the operation and waits for it to finish.</param>
internal sealed record RolloutScenario(
    string Name,
    string What,
    bool NeedsPeers,
    Func<IReadOnlyList<Node>, CancellationToken, Task> RunAsync
)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    /// <summary>How long clients are watched after etcd was stopped by hand: it is back within seconds.</summary>
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(20);

    public static RolloutScenario ApiServerSetting { get; } =
        Setting("api-server", "API server: eventTTL", "apiServer", "eventTTL", spec =>
            (string?)spec["apiServer"]?["eventTTL"] == "2h" ? "1h" : "2h"
        );

    public static RolloutScenario EtcdSetting { get; } =
        Setting("etcd", "etcd: snapshotCount, leadership moved first", "etcd", "snapshotCount", spec =>
            (int?)spec["etcd"]?["snapshotCount"] == 20000 ? 10000 : 20000
        );

    /// <summary>Simulates a rollout that ignores leadership: the leader gets SIGTERM, and the kubelet restarts it.</summary>
    private static RolloutScenario LeaderStopped { get; } =
        Signal("leader-stopped", "etcd leader stopped by SIGTERM and started by the kubelet", "TERM");

    private static RolloutScenario LeaderKilled { get; } = Signal("leader-killed", "etcd leader killed: nobody moves leadership", "KILL");

    /// <summary>The scenarios of `tools/dev bench rollout`, in the order in which they run.</summary>
    public static IReadOnlyList<RolloutScenario> All { get; } = [ApiServerSetting, EtcdSetting, LeaderStopped, LeaderKilled];

    public static RolloutScenario Defragmentation { get; } =
        new("defrag", "cpctl etcd defrag", NeedsPeers: false, (nodes, cancellationToken) =>
            nodes[0].ShellAsync("cpctl etcd defrag", cancellationToken)
        );

    /// <param name="version">The etcd version to upgrade to. The nodes must already have its image.</param>
    public static RolloutScenario EtcdUpgrade(string version) =>
        Setting("etcd-upgrade", $"etcd: upgrade to {version}", "etcd", "version", _ => version);

    public Task<RolloutMeasurement> MeasureAsync(
        IReadOnlyList<Node> nodes,
        string? balancer,
        LoadOptions load,
        CancellationToken cancellationToken
    ) => RolloutMeasurement.TakeAsync(What, nodes, balancer, load, () => RunAsync(nodes, cancellationToken), cancellationToken);

    private static RolloutScenario Setting(string name, string what, string section, string field, Func<JsonNode, JsonNode> other) =>
        new(name, what, NeedsPeers: false, async (nodes, cancellationToken) =>
        {
            var edit = new ControlPlaneEdit(nodes[0]);
            var before = (await edit.NumbersAsync(cancellationToken))[^1];
            await edit.SetAsync(section, field, other((await edit.ReadAsync(cancellationToken))["spec"]!), cancellationToken);
            await edit.WaitForRolloutAsync(before, Limit, cancellationToken);
        });

    private static RolloutScenario Signal(string name, string what, string signal) =>
        new(name, what, NeedsPeers: true, async (nodes, cancellationToken) =>
        {
            var leader = await EtcdLeader.FindAsync(nodes, cancellationToken);
            await leader.ShellAsync($"pkill -{signal} -x etcd", cancellationToken);
            await Task.Delay(Aftermath, TimeProvider.System, cancellationToken);
        });
}

using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Recovery.Restore;

/// <summary>
/// Waits until the other control-plane nodes are voters of the restored etcd. A node that is powered off joins when it next boots.
/// </summary>
/// <param name="ip">This node's address.</param>
/// <param name="others">The names of the nodes that must become voters again.</param>
internal sealed class RejoinPhase(EtcdClientPool pool, string ip, IReadOnlyList<string> others, TimeProvider time) : IPhase
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    public string Name => RestorePhaseNames.Rejoin;

    /// <summary>The nodes that had not rejoined when the wait timed out.</summary>
    public IReadOnlyList<string> Missing { get; private set; } = [];

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        if (await new Polling(time, Interval).TryUntilAsync(Limit, CheckAsync, progress.Report, cancellationToken) is null)
            return;
        progress.Warn($"{string.Join(", ", Missing)} did not join within {Limit.TotalMinutes:0} min; the API server serves without them");
    }

    private async Task<string?> CheckAsync(CancellationToken cancellationToken)
    {
        Missing = Absent(await new ClusterObserver(pool).ObserveAsync([EtcdUrls.Client(ip)], cancellationToken));
        return Missing.Count == 0 ? null : $"{string.Join(", ", Missing)} {(Missing.Count == 1 ? "has" : "have")} to join again";
    }

    private List<string> Absent(ClusterView view) =>
        [.. others.Where(name => !view.Voters.Any(voter => voter.IsHealthy && voter.Info.Name == name)).Order(StringComparer.Ordinal)];
}

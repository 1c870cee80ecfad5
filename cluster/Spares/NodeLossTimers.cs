using Cpctl.Api.Contract.Resources;

namespace Cpctl.Cluster.Spares;

/// <summary>
/// Measures how long each control-plane node has been unreachable ("lost"), and how long each promotion of a worker has run. Time counts
/// only while etcd has a quorum and most nodes report, so that the last machine to boot after a power cut does not look lost for hours.
/// </summary>
internal sealed class NodeLossTimers
{
    /// <summary>How long a node's loss may go unnoticed, including a leader election if the leading operator ran on that node.</summary>
    private static readonly TimeSpan Unnoticed = TimeSpan.FromSeconds(30);

    /// <summary>The longest loss of quorum, as during an etcd election, that does not restart the timers for lost nodes.</summary>
    private static readonly TimeSpan Tolerated = TimeSpan.FromSeconds(30);

    private DateTimeOffset _lastCounted;
    private Dictionary<string, DateTimeOffset> _down = new(StringComparer.Ordinal);
    private Dictionary<string, DateTimeOffset> _promoting = new(StringComparer.Ordinal);

    /// <summary>Returns the state with each node's time as lost (capped at the age of its last heartbeat) and time in promotion.</summary>
    public RoleChangePlannerInputs Observe(RoleChangePlannerInputs state)
    {
        var (now, counts) = (state.Now, state.View.IsLinearizable && !state.MostLookLost);
        if (counts)
            _lastCounted = now;
        else if (state.NeedsEtcd && now - _lastCounted < Tolerated)
            return state;

        var members = counts ? state.Members : [];
        var down = members.Where(node => state.MemberOf(node) is not { IsHealthy: true }).ToList();
        _down = Since(_down, down, now);
        _promoting = Since(_promoting, members.Where(RoleChangePlannerInputs.IsPromoting), now);
        return state with
        {
            LostFor = down.ToDictionary(node => node.Metadata.Name!, LostFor, StringComparer.Ordinal),
            PromotingFor = _promoting.ToDictionary(node => node.Key, node => now - node.Value, StringComparer.Ordinal),
        };

        TimeSpan LostFor(ControlPlaneNode node) =>
            now - new[] { _down[node.Metadata.Name!] - Unnoticed, node.Status?.LastHeartbeat }.Max()!.Value;
    }

    private static Dictionary<string, DateTimeOffset> Since(
        Dictionary<string, DateTimeOffset> before,
        IEnumerable<ControlPlaneNode> nodes,
        DateTimeOffset now
    ) =>
        nodes
            .Select(node => node.Metadata.Name!)
            .ToDictionary(name => name, name => before.GetValueOrDefault(name, now), StringComparer.Ordinal);
}

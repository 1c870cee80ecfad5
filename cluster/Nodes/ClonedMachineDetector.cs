using Cpctl.Api.Contract.Resources;

namespace Cpctl.Cluster.Nodes;

/// <summary>
/// Detects two machines that share one node identity and one IP address. Both write the node's status, so its boot id alternates; after a
/// real reboot the old id would never return. The machine that reported first counts as the original. Thread-safe.
/// </summary>
internal sealed class ClonedMachineDetector(TimeProvider time)
{
    /// <summary>
    /// How often a node's status must switch from boot id A to boot id B before a cloned machine is assumed. A single machine can cause two
    /// such switches: one by a reboot, and another after a restore or a delayed request has brought its old status back.
    /// </summary>
    private const int TurnsOfAClone = 3;

    /// <summary>
    /// The longest gap between two status reports of a cloned machine that still counts as alternating with the original. It is long,
    /// because machines that share an address lose many requests.
    /// </summary>
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(5);

    /// <summary>
    /// How long the detection of a cloned machine stays valid. It must expire, because a standby operator also detects clones and may
    /// become the leader long after the original machine is gone.
    /// </summary>
    private static readonly TimeSpan Recent = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, (string First, string Second, long At, int Turns)> _pairs = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (string Second, long At)> _found = new(StringComparer.Ordinal);

    /// <summary>Records one change of a node's status.</summary>
    public void Observe(string node, ControlPlaneNodeStatus? before, ControlPlaneNodeStatus? after)
    {
        if (before?.BootId is not { } old || after?.BootId is not { } now || old == now || before.Address != after.Address)
            return;

        lock (_gate)
        {
            var pair = _pairs.GetValueOrDefault(node);
            if ((pair.Second, pair.First) == (old, now))
                return;

            var turns = (pair.First, pair.Second) == (old, now) && time.GetElapsedTime(pair.At) < Window ? pair.Turns + 1 : 1;
            if (turns >= TurnsOfAClone)
                _found[node] = (now, time.GetTimestamp());
            _pairs[node] = (old, now, time.GetTimestamp(), turns);
        }
    }

    /// <summary>The boot id of a cloned machine that has reported as this node since the last call; null if none has.</summary>
    public string? TakeSecond(string node)
    {
        lock (_gate)
            return _found.Remove(node, out var found) && time.GetElapsedTime(found.At) < Recent ? found.Second : null;
    }

    public void Forget(string node)
    {
        lock (_gate)
        {
            _pairs.Remove(node);
            _found.Remove(node);
        }
    }
}

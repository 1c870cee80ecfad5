using Cpctl.Api.Contract.Resources;

namespace Cpctl.Cluster.Nodes;

/// <summary>
/// Finds two machines with one identity and one address: their boot ids take turns in the node's status, while an id never returns after a
/// reboot. The machine that reported earlier is the first. Thread-safe.
/// </summary>
internal sealed class AlternatingBoots(TimeProvider time)
{
    /// <summary>The longest time between two turns of the second machine. Machines that share an address lose many requests.</summary>
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(5);

    /// <summary>How long a finding counts. A standby operator observes too, and may lead when the first machine is long gone.</summary>
    private static readonly TimeSpan Recent = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, (string First, string Second, long At)> _pairs = new(StringComparer.Ordinal);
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

            if ((pair.First, pair.Second) == (old, now) && time.GetElapsedTime(pair.At) < Window)
                _found[node] = (now, time.GetTimestamp());
            _pairs[node] = (old, now, time.GetTimestamp());
        }
    }

    /// <summary>The boot id of a second machine that has reported since the last call; null if none has.</summary>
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

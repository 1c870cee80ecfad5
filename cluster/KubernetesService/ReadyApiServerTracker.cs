namespace Cpctl.Cluster.KubernetesService;

/// <summary>
/// Tracks the API servers to which clients may be routed. A server is added after one successful probe and removed after two consecutive
/// failures, so that one lost response does not move every client. The last address is kept, as it may still work.
/// </summary>
internal sealed class ReadyApiServerTracker
{
    private const int MissesUntilGone = 2;

    private readonly Dictionary<string, int> _misses = new(StringComparer.Ordinal);

    /// <summary>The addresses to publish, sorted; empty until a server has been ready.</summary>
    public IReadOnlyList<string> Published { get; private set; } = [];

    /// <summary>Whether a published API server has failed its last probe, so that one more failure removes it from the endpoints.</summary>
    public bool HasSuspect => _misses.Values.Any(misses => misses is > 0 and < MissesUntilGone);

    /// <summary>Records one round of probes: each control-plane node's address, and whether its server was ready.</summary>
    public void Observe(IReadOnlyDictionary<string, bool> answers)
    {
        foreach (var (address, ready) in answers)
            _misses[address] = ready ? 0 : _misses.GetValueOrDefault(address, MissesUntilGone) + 1;

        foreach (var gone in _misses.Keys.Where(address => !answers.ContainsKey(address)).ToArray())
            _misses.Remove(gone);

        var up = _misses
            .Where(server => server.Value < MissesUntilGone)
            .Select(server => server.Key)
            .Order(StringComparer.Ordinal)
            .ToArray();
        var still = Published.Where(answers.ContainsKey).ToArray();
        Published =
            up.Length > 0 ? up
            : still.Length > 0 ? still
            : Published;
    }
}

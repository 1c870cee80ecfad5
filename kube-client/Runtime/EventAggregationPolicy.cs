namespace Cpctl.KubeClient.Runtime;

/// <summary>
/// Decides when to aggregate the messages of one reason into one event, so that ever-changing messages (such as a shrinking lag) do not
/// flood the API server. The threshold is client-go's: more than ten within ten minutes.
/// </summary>
internal sealed class EventAggregationPolicy(TimeProvider time)
{
    public const int MaxDistinctMessages = 10;
    public static readonly TimeSpan Window = TimeSpan.FromMinutes(10);

    private readonly Dictionary<string, Dictionary<string, DateTimeOffset>> _seen = new(StringComparer.Ordinal);

    /// <summary>
    /// Whether <paramref name="message"/> is aggregated, because its object and reason (<paramref name="kind"/>) have too many messages.
    /// </summary>
    public bool ShouldFold(string kind, string message)
    {
        var now = time.GetUtcNow();
        Forget(now);
        if (!_seen.TryGetValue(kind, out var messages))
            _seen[kind] = messages = new(StringComparer.Ordinal);

        if (messages.Count >= MaxDistinctMessages && !messages.ContainsKey(message))
            return true;

        messages[message] = now;
        return false;
    }

    private void Forget(DateTimeOffset now)
    {
        foreach (var (kind, messages) in _seen.ToArray())
        {
            foreach (var old in messages.Where(message => now - message.Value > Window).ToArray())
                messages.Remove(old.Key);

            if (messages.Count == 0)
                _seen.Remove(kind);
        }
    }
}

using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Cluster.Status;

/// <summary>
/// Records when the agent last refreshed one field of its node's status, by the monotonic clock. Immutable, so that an older copy of the
/// field's value does not look fresh after a later refresh.
/// </summary>
/// <param name="name">The field's name in the status.</param>
/// <param name="cachedFor">How long the observer reuses a result, if that is more than a few seconds.</param>
public sealed class StatusFieldAge(string name, TimeProvider time, TimeSpan cachedFor = default)
{
    /// <summary>
    /// How overdue the refresh of a status field may be before the field counts as outdated. It allows for probes that time out, and for a
    /// slow iteration of the agent's main loop.
    /// </summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(55);

    private readonly long _since = time.GetTimestamp();

    /// <summary>Whether the next observation, or the first one, is overdue.</summary>
    public bool IsOutdated => time.GetElapsedTime(_since) >= cachedFor + Tolerance;

    public StatusFieldFreshness Status =>
        new()
        {
            Name = name,
            ObservedAt = IsObserved ? Rfc3339.WholeSecond(time.GetUtcNow() - time.GetElapsedTime(_since)) : null,
            IsOutdated = IsOutdated,
        };

    private bool IsObserved { get; init; }

    /// <summary>Returns a copy that records the status field as observed just now.</summary>
    public StatusFieldAge Renewed() => new(name, time, cachedFor) { IsObserved = true };
}

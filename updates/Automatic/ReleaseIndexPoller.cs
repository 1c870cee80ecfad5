using Cpctl.Api.Contract.Resources;
using Cpctl.Updates.Releases;
using Microsoft.Extensions.Logging;

namespace Cpctl.Updates.Automatic;

/// <summary>Fetches the release index hourly and after each spec change, and retries sooner after a failure.</summary>
/// <param name="read">Fetches the index; throws <see cref="InvalidDataException"/> if that fails.</param>
internal sealed partial class ReleaseIndexPoller(
    Func<UpdatesSpec, CancellationToken, Task<SignedReleaseIndex>> read,
    TimeProvider time,
    ILogger logger
)
{
    internal static readonly TimeSpan FetchInterval = TimeSpan.FromHours(1);
    internal static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(5);

    private long? _generation;
    private IndexFetchResult? _last;

    /// <param name="controlPlane">Must have spec.updates.</param>
    /// <param name="seen">The sequence of the newest index that was accepted; null before the first.</param>
    public async Task<IndexFetchResult> FetchAsync(ControlPlane controlPlane, long? seen, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        if (_last is { } last && _generation == controlPlane.Metadata.Generation && !IsDue(last, seen, now))
        {
            return last.Index is { } known && SignedReleaseIndex.Expiry(known, now) is { } expired
                ? last with
                {
                    Index = null,
                    Problem = expired,
                }
                : last;
        }

        _last = await ReadAsync(controlPlane.Spec.Updates!, seen, now, cancellationToken);
        _generation = controlPlane.Metadata.Generation;
        return _last;
    }

    /// <summary>
    /// Whether the release index should be fetched again: after the interval, if another operator has accepted a newer index meanwhile, or
    /// if the clock was set back.
    /// </summary>
    private static bool IsDue(IndexFetchResult last, long? seen, DateTimeOffset now) =>
        now < last.At || now - last.At >= (last.Index is null ? RetryInterval : FetchInterval) || last.Index?.Sequence < seen;

    private async Task<IndexFetchResult> ReadAsync(UpdatesSpec updates, long? seen, DateTimeOffset now, CancellationToken cancellationToken)
    {
        try
        {
            return new(now, (await read(updates, cancellationToken)).Open(updates.PublicKeys, seen, now), null);
        }
        catch (InvalidDataException e)
        {
            LogUnusable(logger, updates.Source, e.Message);
            return new(now, null, e.Message);
        }
    }

    [LoggerMessage(4200, LogLevel.Warning, "The index of releases at {Source} can't be used: {Problem}")]
    private static partial void LogUnusable(ILogger logger, string source, string problem);
}

/// <param name="At">The time of the fetch.</param>
/// <param name="Index">The verified index; null if there is no usable one.</param>
/// <param name="Problem">Why the index is unusable; null if it is usable.</param>
internal sealed record IndexFetchResult(DateTimeOffset At, ReleaseIndex? Index, string? Problem);

using System.Globalization;
using System.Net;
using Cpctl.Api.Contract.Resources;
using Microsoft.Extensions.Logging;

namespace Cpctl.KubeClient.Runtime;

/// <summary>
/// A cache of one kind, kept current by listing and then watching. A watch that ends or breaks resumes from the last resource version seen.
/// If that version is too old (410), the informer lists again, and reports objects missing from the new list as deleted. Handlers run on
/// the informer's loop, one at a time, and must be quick.
/// </summary>
public sealed partial class Informer<T>(
    IKubernetesClient client,
    ResourceType<T> type,
    InformerOptions options,
    TimeProvider time,
    ILogger logger
) : IController
    where T : class, IKubeObject
{
    // Up to this many objects, TryCatchUpAsync gives up at once: they are cheap to list, and their watch events are too rare to wait for.
    private const int Few = 30;

    private static readonly TimeSpan CatchUpLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan CatchUpInterval = TimeSpan.FromMilliseconds(50);

    // A watch that lasted this long, or delivered an event, shows that the server is healthy.
    private static readonly TimeSpan Settled = TimeSpan.FromSeconds(5);

    private static readonly Comparer<ObjectKey> ByName = Comparer<ObjectKey>.Create(
        (one, other) =>
            string.CompareOrdinal(one.Namespace, other.Namespace) is not 0 and var order
                ? order
                : string.CompareOrdinal(one.Name, other.Name)
    );

    private readonly Lock _gate = new();

    // The cached objects. They are kept sorted, because they are listed far more often than added or removed.
    private readonly SortedList<ObjectKey, T> _cache = new(ByName);
    private readonly TaskCompletionSource _synced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<(Action<InformerChange<T>> Handle, bool RoutineToo)> _handlers = [];
    private volatile string? _resourceVersion;
    private int _failures;

    public string Name => $"informer/{type.Plural}";

    private string Activity => $"watching {type.Plural} {options.FieldSelector ?? options.LabelSelector}".TrimEnd();

    /// <summary>Transforms each object before it is cached, on the informer's loop; null caches objects unchanged.</summary>
    public Func<T, T>? Transform { get; init; }

    /// <summary>
    /// Decides whether an update (old object, new object) is only a heartbeat. Such updates reach the cache but by default not the
    /// handlers, because heartbeats are frequent and most handlers scan all objects.
    /// </summary>
    public Func<T, T, bool>? IsRoutine { get; init; }

    /// <summary>Whether one controller must still complete a cached object before the others act on it.</summary>
    public Func<T, bool> IsIncomplete { get; init; } = _ => false;

    /// <summary>Whether the first list is complete.</summary>
    public bool HasSynced => _synced.Task.IsCompletedSuccessfully;

    /// <summary>Whether several lists or watches in a row have failed, so that the cache may be old.</summary>
    public bool IsFailing => _failures > 4;

    /// <summary>Completes when the first list is in the cache. The informer must be running.</summary>
    public Task WaitForSyncAsync(CancellationToken cancellationToken) => _synced.Task.WaitAsync(cancellationToken);

    /// <summary>Calls the handler for changes of the cache, the first list included. Subscribe before running.</summary>
    /// <param name="routineToo">Also calls the handler for changes that match <see cref="IsRoutine"/>.</param>
    public void Subscribe(Action<InformerChange<T>> handler, bool routineToo = false) => _handlers.Add((handler, routineToo));

    /// <param name="ns">Null for cluster-scoped kinds.</param>
    public T? Get(string? ns, string name)
    {
        lock (_gate)
            return _cache.GetValueOrDefault(new ObjectKey(ns ?? "", name));
    }

    /// <summary>A snapshot, ordered by namespace and name.</summary>
    public IReadOnlyList<T> List()
    {
        lock (_gate)
            return _cache.Values.ToArray();
    }

    /// <summary>
    /// Waits until the cache holds every write that any client made before this call. It lists one object to get the server's resource
    /// version, then waits for the watch to reach it. Only a new event advances the watch, so use this for kinds with heartbeats.
    /// </summary>
    /// <returns>False if the watch did not catch up in time, or there are few objects. The caller must then list them itself.</returns>
    public async Task<bool> TryCatchUpAsync(CancellationToken cancellationToken)
    {
        if (List().Count <= Few || Number(_resourceVersion) is not { } before)
            return false;

        // If the server's resource version is older than the cache's, the server was restored from a backup, and the two can't be compared.
        var page = await client.ListAsync(type, options.Namespace, ListOptionsFor(null) with { Limit = 1 }, cancellationToken);
        if (Number(page.Metadata.ResourceVersion) is not { } current || current < before)
            return false;

        var started = time.GetTimestamp();
        while ((Number(_resourceVersion) ?? 0) < current)
        {
            if (time.GetElapsedTime(started) >= CatchUpLimit)
                return false;

            await Task.Delay(CatchUpInterval, time, cancellationToken);
        }

        return true;

        static long? Number(string? version) => long.TryParse(version, CultureInfo.InvariantCulture, out var number) ? number : null;
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (await ListAndWatchAsync(cancellationToken) is { } trouble)
            {
                var delay = Backoff.Jitter(Backoff.Delay(_failures++, options.MinBackoff, options.MaxBackoff), Random.Shared.NextDouble());
                LogBroken(logger, type.Plural, delay.TotalMilliseconds, trouble);
                await Task.Delay(delay, time, cancellationToken);
            }
        }
    }

    /// <summary>Lists if needed, then watches once. Returns the reason to back off, or null to continue at once.</summary>
    private async Task<string?> ListAndWatchAsync(CancellationToken cancellationToken)
    {
        var isResumed = _resourceVersion is not null;
        try
        {
            if (!isResumed)
                await ListAsync(cancellationToken);

            var started = time.GetTimestamp();
            using (FailureTracker.Current?.SucceedsAfter(Activity, Settled))
                await WatchAsync(cancellationToken);
            if (time.GetElapsedTime(started) < Settled && _failures > 0)
                return "the server ended it at once";

            // Count a watch that ended early as a failure. It is reopened at once; if the next one ends early too, the informer backs off.
            _failures = time.GetElapsedTime(started) < Settled ? 1 : 0;
            return null;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            throw;
        }
        catch (KubernetesApiException ex) when (ex.IsExpired)
        {
            LogExpired(logger, type.Plural, ex.Message);
            _resourceVersion = null;

            // List again at once, as a restarted API server normally rejects old resource versions. Back off only if this repeats.
            return isResumed || _failures++ == 0 ? null : ex.Message;
        }
        catch (Exception ex)
        {
            if (ex is KubernetesApiException { Status: < HttpStatusCode.InternalServerError })
                _resourceVersion = null;

            FailureTracker.Current?.Failed(Activity, ex);
            return ex.Message;
        }
    }

    private async Task ListAsync(CancellationToken cancellationToken)
    {
        var seen = new HashSet<ObjectKey>();
        string? page = null;
        string? version;
        do
        {
            var list = await client.ListAsync(type, options.Namespace, ListOptionsFor(page), cancellationToken);
            foreach (var item in list.Items)
            {
                seen.Add(ObjectKey.Of(item));
                Upsert(item);
            }

            page = list.Metadata.Continue;
            version = list.Metadata.ResourceVersion;
        } while (!string.IsNullOrEmpty(page));

        foreach (var key in List().Select(ObjectKey.Of).Where(key => !seen.Contains(key)))
            Remove(key, null);

        _resourceVersion = version;
        _synced.TrySetResult();
    }

    private async Task WatchAsync(CancellationToken cancellationToken)
    {
        var watch = new WatchOptions
        {
            LabelSelector = options.LabelSelector,
            FieldSelector = options.FieldSelector,
            ResourceVersion = _resourceVersion,
            Timeout = options.WatchTimeout,
        };
        await foreach (var change in client.WatchAsync(type, options.Namespace, watch, cancellationToken))
        {
            _failures = 0;
            switch (change.Type)
            {
                case WatchEventType.Added or WatchEventType.Modified:
                    Upsert(change.Object);
                    break;
                case WatchEventType.Deleted:
                    Remove(ObjectKey.Of(change.Object), change.Object);
                    break;
            }

            _resourceVersion = change.Object.Metadata.ResourceVersion ?? _resourceVersion;
        }
    }

    private ListOptions ListOptionsFor(string? page) =>
        new()
        {
            LabelSelector = options.LabelSelector,
            FieldSelector = options.FieldSelector,
            Limit = options.PageSize,
            Continue = page,
        };

    private void Upsert(T item)
    {
        var key = ObjectKey.Of(item);
        var previous = Get(key.Namespace, key.Name);
        if (
            previous is not null
            && previous.Metadata.Uid == item.Metadata.Uid
            && previous.Metadata.ResourceVersion == item.Metadata.ResourceVersion
        )
        {
            return;
        }

        item = Transform?.Invoke(item) ?? item;
        lock (_gate)
            _cache[key] = item;

        Raise(
            new InformerChange<T>(previous is null ? WatchEventType.Added : WatchEventType.Modified, item, previous),
            isRoutine: previous is not null && IsRoutine?.Invoke(previous, item) == true
        );
    }

    private void Remove(ObjectKey key, T? last)
    {
        if (Get(key.Namespace, key.Name) is not { } previous)
            return;

        lock (_gate)
            _cache.Remove(key);

        Raise(new InformerChange<T>(WatchEventType.Deleted, last ?? previous, previous), isRoutine: false);
    }

    private void Raise(InformerChange<T> change, bool isRoutine)
    {
        foreach (var (handle, _) in _handlers.Where(handler => handler.RoutineToo || !isRoutine))
        {
            try
            {
                handle(change);
            }
            catch (Exception ex)
            {
                // Report a handler's exception but do not rethrow it, so that the informer keeps processing events.
                LogHandlerFailed(logger, ex, type.Plural, ObjectKey.Of(change.Object).ToString());
                FailureTracker.Current?.Notice($"handling a change of {type.Plural}", ex);
            }
        }
    }

    [LoggerMessage(1220, LogLevel.Information, "Watch of {Plural} is too old, listing again: {Reason}")]
    private static partial void LogExpired(ILogger logger, string plural, string reason);

    [LoggerMessage(1221, LogLevel.Warning, "Watch of {Plural} broke, again in {DelayMs} ms: {Reason}")]
    private static partial void LogBroken(ILogger logger, string plural, double delayMs, string reason);

    [LoggerMessage(1222, LogLevel.Error, "A handler of {Plural} failed on {Key}.")]
    private static partial void LogHandlerFailed(ILogger logger, Exception exception, string plural, string key);
}

public sealed record InformerOptions
{
    /// <summary>The namespace to watch; null for all.</summary>
    public string? Namespace { get; init; }

    public string? LabelSelector { get; init; }

    public string? FieldSelector { get; init; }

    /// <summary>Objects per page of a list.</summary>
    public int PageSize { get; init; } = 500;

    /// <summary>How long one watch lasts before the informer reopens it; a dead connection can go unnoticed this long.</summary>
    public TimeSpan WatchTimeout { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The wait after the first failure of a list or watch; it doubles up to <see cref="MaxBackoff"/>.</summary>
    public TimeSpan MinBackoff { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// The longest wait between retries. It is short because an agent is usually just waiting for its node's API server to come up.
    /// </summary>
    public TimeSpan MaxBackoff { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Watches one object by name. The back-off is short, because a first install waits for such watches.</summary>
    public static InformerOptions Named(string name) =>
        new() { FieldSelector = $"metadata.name={name}", MaxBackoff = TimeSpan.FromSeconds(1) };
}

/// <param name="Type">Added, Modified or Deleted.</param>
/// <param name="Object">The new state; of a deleted object the last known one.</param>
/// <param name="Previous">The state before, null when added.</param>
public sealed record InformerChange<T>(WatchEventType Type, T Object, T? Previous)
    where T : class, IKubeObject;

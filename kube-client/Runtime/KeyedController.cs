using Cpctl.Api.Contract.Resources;
using Microsoft.Extensions.Logging;

namespace Cpctl.KubeClient.Runtime;

/// <summary>
/// A controller that reconciles keys from a queue, one at a time, and retries a failed key with back-off. Changes in its informer caches
/// add the keys. Controllers that need no queue use a <see cref="PeriodicLoop"/> instead.
/// </summary>
/// <param name="name">The controller's name in logs and metrics.</param>
public abstract class KeyedController<TKey>(string name, TimeProvider time, ILogger logger) : IController, IDisposable
    where TKey : notnull
{
    private readonly List<Func<CancellationToken, Task>> _syncs = [];

    public string Name => name;

    protected TimeProvider Time { get; } = time;

    protected ILogger Logger { get; } = logger;

    /// <summary>The keys that wait for a reconcile.</summary>
    protected WorkQueue<TKey> Pending { get; } = new(time);

    /// <summary>The time limit of a reconcile; see <see cref="TrackedWorkAttempt"/>.</summary>
    protected virtual TimeSpan Limit => TrackedWorkAttempt.DefaultLimit;

    /// <summary>The keys to reconcile whenever the controller starts, so that a newly elected operator misses none.</summary>
    protected virtual IEnumerable<TKey> InitialKeys => [];

    public virtual async Task RunAsync(CancellationToken cancellationToken)
    {
        foreach (var sync in _syncs)
            await sync(cancellationToken);

        foreach (var key in InitialKeys)
            Pending.Add(key);

        await new ReconcileLoop<TKey>(Name, Pending, ReconcileAsync, Logger) { Limit = Limit }.RunAsync(cancellationToken);
    }

    /// <summary>Brings the named object from its observed to its desired state. Safe to repeat.</summary>
    public abstract Task<ReconcileResult> ReconcileAsync(TKey name, CancellationToken cancellationToken);

    public void Dispose()
    {
        Pending.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>Waits for this cache to sync before the first reconcile. Its changes do not trigger a reconcile.</summary>
    protected void Read<T>(Informer<T> cache)
        where T : class, IKubeObject => _syncs.Add(cache.WaitForSyncAsync);

    /// <summary>Waits for this cache to sync before the first reconcile, and reconciles the key of each object that changes.</summary>
    protected void FollowEach<T>(Informer<T> cache, Func<T, TKey> keyOf)
        where T : class, IKubeObject
    {
        Read(cache);
        cache.Subscribe(change => Pending.Add(keyOf(change.Object)));
    }
}

using Cpctl.Api.Contract.Resources;
using Microsoft.Extensions.Logging;

namespace Cpctl.KubeClient.Runtime;

/// <summary>
/// A controller of the single ControlPlane object: any change in a subscribed informer cache triggers a full reconcile. The caller runs the
/// informers, even while this operator does not hold the leader Lease.
/// </summary>
public abstract class ControlPlaneControllerBase : KeyedController<string>
{
    private static readonly TimeSpan IncompleteInterval = TimeSpan.FromMilliseconds(200);

    private readonly Informer<ControlPlane> _controlPlanes;
    private readonly TimeSpan _debounce;

    /// <param name="name">For logs and metrics.</param>
    /// <param name="controlPlanes">The ControlPlane's cache. Its changes trigger a reconcile only if the subclass subscribes to it.</param>
    /// <param name="debounce">Changes within this time share one reconcile.</param>
    protected ControlPlaneControllerBase(
        string name,
        Informer<ControlPlane> controlPlanes,
        TimeSpan debounce,
        TimeProvider time,
        ILogger logger
    )
        : base(name, time, logger)
    {
        _controlPlanes = controlPlanes;
        _debounce = debounce;
        Read(controlPlanes);
    }

    protected sealed override IEnumerable<string> InitialKeys => [ControlPlane.OnlyName];

    /// <summary>Whether the controller waits while the ControlPlane <see cref="Informer{T}.IsIncomplete"/>.</summary>
    protected virtual bool NeedsCompleteObject => true;

    public sealed override Task<ReconcileResult> ReconcileAsync(string name, CancellationToken cancellationToken) =>
        ReconcileAsync(cancellationToken);

    /// <summary>Reconciles once; does nothing while there is no ControlPlane.</summary>
    public async Task<ReconcileResult> ReconcileAsync(CancellationToken cancellationToken) =>
        _controlPlanes.Get(null, ControlPlane.OnlyName) is not { } controlPlane ? ReconcileResult.Done
        : NeedsCompleteObject && _controlPlanes.IsIncomplete(controlPlane) ? ReconcileResult.After(IncompleteInterval)
        : await ReconcileAsync(controlPlane, cancellationToken);

    protected abstract Task<ReconcileResult> ReconcileAsync(ControlPlane controlPlane, CancellationToken cancellationToken);

    /// <summary>Waits for this cache to sync before the first reconcile, and reconciles on its changes.</summary>
    /// <param name="concerns">Filters the changes; null accepts all.</param>
    protected void Follow<T>(Informer<T> cache, Func<InformerChange<T>, bool>? concerns = null)
        where T : class, IKubeObject
    {
        Read(cache);
        cache.Subscribe(change =>
        {
            if (change is InformerChange<ControlPlane> one && StatusHeartbeatPolicy.IsOnlyRenewal(one))
                return;

            if (concerns is null || concerns(change))
                Enqueue();
        });
    }

    /// <summary>Queues a reconcile. Subclasses also call it for changes that no informer reports.</summary>
    protected void Enqueue() => Pending.AddAfter(ControlPlane.OnlyName, _debounce);
}

using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;

namespace Cpctl.Recovery.Agents;

/// <summary>The way of one bundle to one destination. After a failure it skips its remaining steps, and other destinations go on.</summary>
internal sealed class BundleDelivery(BackupDestination destination) : IDisposable
{
    private BundleStore? _store;

    public string Location => destination.Location();

    public BundleStore Store => _store ?? throw new InvalidOperationException($"{Location} is not open");

    /// <summary>The record of the bundle, once it is stored and verified.</summary>
    public BundleRecord? Record { get; set; }

    /// <summary>Why the bundle is not there; null while no step has failed.</summary>
    public string? Failure { get; private set; }

    /// <summary>Runs a step for every delivery that has not failed, side by side.</summary>
    public static Task EachAsync(
        IEnumerable<BundleDelivery> deliveries,
        Func<BundleDelivery, Task> step,
        CancellationToken cancellationToken
    ) => Task.WhenAll(deliveries.Where(one => one.Failure is null).Select(one => one.TryAsync(step, cancellationToken)));

    public async Task OpenAsync(IKubernetesClient client, TimeProvider time, CancellationToken cancellationToken) =>
        _store = new BundleStore(await ConfiguredDestination.OpenAsync(destination, client, time, cancellationToken));

    public void Dispose() => _store?.Dispose();

    private async Task TryAsync(Func<BundleDelivery, Task> step, CancellationToken cancellationToken)
    {
        try
        {
            await step(this);
        }
        catch (Exception e) when (BackupFailure.Why(e) is { } why && !cancellationToken.IsCancellationRequested)
        {
            Failure = why;
        }
    }
}

using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;

namespace Cpctl.Recovery.Agents;

/// <summary>The way of one bundle to one destination. After a failure it skips its remaining steps, and other destinations go on.</summary>
internal sealed class BundleDelivery(BackupDestination destination) : IDisposable
{
    /// <summary>How long the others wait for the first destination. The operator gives a backup five minutes to begin.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(3);

    private BundleStore? _store;

    public string Location => destination.Location();

    public BundleStore Store => _store ?? throw new InvalidOperationException($"{Location} is not open");

    /// <summary>The record of the bundle, once it is stored and verified.</summary>
    public BundleRecord? Record { get; set; }

    /// <summary>Why the bundle is not there; null while no step has failed.</summary>
    public string? Failure { get; private set; }

    /// <summary>
    /// The directory that a backup waits for, until a rollout mounts it in the agent's pod; null if the backup begins now. Only the first
    /// destination is awaited, because it decides whether the backup succeeds, and not for long if another could have the bundle.
    /// </summary>
    public static string? Awaited(BackupSpec spec, Func<string, bool> reaches, TimeSpan waited) =>
        spec.Destination.Directory is { } first
        && !reaches(first)
        && (waited < LongestWait || spec.Destinations().All(one => one.Directory is { } directory && !reaches(directory)))
            ? first
            : null;

    /// <summary>Runs a step for every delivery that has not failed, side by side.</summary>
    public static Task EachAsync(
        IEnumerable<BundleDelivery> deliveries,
        Func<BundleDelivery, Task> step,
        CancellationToken cancellationToken
    ) => Task.WhenAll(deliveries.Where(one => one.Failure is null).Select(one => one.TryAsync(step, cancellationToken)));

    /// <param name="reaches">Whether writes to a directory reach the host's file system.</param>
    public async Task OpenAsync(
        IKubernetesClient client,
        Func<string, bool> reaches,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        HostMounts.Require(destination, reaches);
        _store = new BundleStore(await ConfiguredDestination.OpenAsync(destination, client, time, cancellationToken));
    }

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

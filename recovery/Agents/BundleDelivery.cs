using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;

namespace Cpctl.Recovery.Agents;

/// <summary>Tracks the delivery of one bundle to one destination. A failure skips the remaining steps for this destination only.</summary>
internal sealed class BundleDelivery(BackupDestination destination) : IDisposable
{
    /// <summary>How long a backup waits for the first of several destinations to be mounted; below the operator's 5-minute limit.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(3);

    private BundleStore? _store;

    public string Location => destination.Location();

    public BundleStore Store => _store ?? throw new InvalidOperationException($"{Location} is not open");

    /// <summary>The bundle's metadata file, set once the bundle is stored and verified.</summary>
    public BundleMetadata? Record { get; set; }

    /// <summary>Why the bundle did not reach the destination; null while no step has failed.</summary>
    public string? Failure { get; private set; }

    /// <summary>
    /// Returns the backup directory that a rollout must mount in the agent's pod before the backup starts; null if it can start now. Only
    /// the first destination is awaited, because it decides whether the backup succeeds. If another destination is usable, the wait ends
    /// after <see cref="LongestWait"/>.
    /// </summary>
    public static string? Awaited(BackupSpec spec, Func<string, bool> reaches, TimeSpan waited) =>
        spec.Destination.Directory is { } first
        && !reaches(first)
        && (waited < LongestWait || spec.Destinations().All(one => one.Directory is { } directory && !reaches(directory)))
            ? first
            : null;

    /// <summary>Runs a step concurrently for every backup destination at which no step has failed.</summary>
    public static Task EachAsync(
        IEnumerable<BundleDelivery> deliveries,
        Func<BundleDelivery, Task> step,
        CancellationToken cancellationToken
    ) => Task.WhenAll(deliveries.Where(one => one.Failure is null).Select(one => one.TryAsync(step, cancellationToken)));

    /// <param name="reaches">Whether a directory is mounted from the host, so that files in it outlive the agent's container.</param>
    public async Task OpenAsync(
        IKubernetesClient client,
        Func<string, bool> reaches,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        HostMountDetector.Require(destination, reaches);
        _store = new BundleStore(await ConfiguredDestinationOpener.OpenAsync(destination, client, time, cancellationToken));
    }

    public void Dispose() => _store?.Dispose();

    private async Task TryAsync(Func<BundleDelivery, Task> step, CancellationToken cancellationToken)
    {
        try
        {
            await step(this);
        }
        catch (Exception e) when (BackupFailureClassifier.Why(e) is { } why && !cancellationToken.IsCancellationRequested)
        {
            Failure = why;
        }
    }
}

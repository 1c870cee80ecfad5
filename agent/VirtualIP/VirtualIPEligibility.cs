using System.Net;

namespace Cpctl.Agent.VirtualIP;

/// <summary>
/// Decides whether the node may hold the virtual IP. It may if its API server is ready. If no node's API server is ready (all are slow or
/// lack their KMS plugin), accepting connections is enough, because users need the address to repair the cluster.
/// </summary>
/// <param name="isReady">Probes the API server at an address; returns within <see cref="ProbeTimeout"/>.</param>
/// <param name="isListening">Whether the node's own API server accepts connections.</param>
/// <param name="others">The addresses of the other control-plane nodes.</param>
/// <param name="isDraining">
/// The node holds the address and is shutting down. It keeps the address while its API server listens: connections can't move with the
/// address, and the server asks its clients to reconnect only when it stops listening.
/// </param>
public sealed class VirtualIPEligibility(
    Func<string, CancellationToken, Task<bool>> isReady,
    Func<CancellationToken, Task<bool>> isListening,
    Func<IEnumerable<string>> others,
    Func<bool> isDraining,
    TimeProvider time
)
{
    /// <summary>The timeout of one readiness probe, chosen so that two timed-out probes plus the failover take under two seconds.</summary>
    public static readonly TimeSpan ProbeTimeout = TimeSpan.FromMilliseconds(650);

    private DebouncedReadiness _readiness;
    private Task<bool>? _probe;
    private long _probeStart;
    private bool _isClosed;

    /// <summary>
    /// Returns whether the node may hold the virtual IP. Probes run in the background, so that a slow API server can't delay its renewal.
    /// </summary>
    public async ValueTask<bool> PollAsync(CancellationToken cancellationToken)
    {
        if (_probe is { IsCompleted: true } ended)
        {
            _probe = null;
            // Don't debounce during a shutdown: the API server won't recover, and the virtual IP must move before clients resend SYN (1 s).
            _readiness = isDraining() ? new(await ended) : _readiness.After(await ended, time.GetElapsedTime(_probeStart));
        }

        if (_probe is null)
            (_probeStart, _probe) = (time.GetTimestamp(), ProbeAsync(cancellationToken));
        return _readiness.IsReady == true;
    }

    private async Task<bool> ProbeAsync(CancellationToken cancellationToken)
    {
        if (isDraining())
            return await isListening(cancellationToken);

        // While the port is closed, as during a join, one refused connection is enough.
        if (_isClosed && !await isListening(cancellationToken))
            return false;

        _isClosed = false;
        if (await isReady(IPAddress.Loopback.ToString(), cancellationToken))
            return true;

        _isClosed = !await isListening(cancellationToken);
        if (_isClosed)
            return false;

        await foreach (var other in Task.WhenEach(others().Select(address => isReady(address, cancellationToken))))
        {
            if (await other)
                return false;
        }

        return true;
    }
}

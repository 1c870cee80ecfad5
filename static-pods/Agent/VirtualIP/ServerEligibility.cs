using System.Net;

namespace Cpctl.StaticPods.Agent.VirtualIP;

/// <summary>
/// Whether the node's API server may have the virtual address: when it is ready, or when it runs and no other one is ready. When all are
/// slow, or lack their KMS plugin, people need the address to correct that.
/// </summary>
/// <param name="isReady">Asks the API server at an address; answers within <see cref="ProbeTimeout"/>.</param>
/// <param name="isListening">Whether the node's own takes connections.</param>
/// <param name="others">The addresses of the other control-plane nodes.</param>
/// <param name="isDraining">
/// The node has the address and shuts down. Its API server keeps the address for as long as it listens: a connection can't move with the
/// address, and the server asks its clients to reconnect only when it stops listening.
/// </param>
/// <param name="time">Clock.</param>
internal sealed class ServerEligibility(
    Func<string, CancellationToken, Task<bool>> isReady,
    Func<CancellationToken, Task<bool>> isListening,
    Func<IEnumerable<string>> others,
    Func<bool> isDraining,
    TimeProvider time
)
{
    /// <summary>Two of these and a hand-over take less than two seconds.</summary>
    public static readonly TimeSpan ProbeTimeout = TimeSpan.FromMilliseconds(650);

    private DebouncedReadiness _readiness;
    private Task<bool>? _probe;
    private long _probeStart;

    /// <summary>
    /// Takes up the last probe if it has ended, and begins the next. It never waits: a slow server must not delay renewals.
    /// </summary>
    public async ValueTask<bool> PollAsync(CancellationToken cancellationToken)
    {
        if (_probe is { IsCompleted: true } ended)
        {
            _probe = null;
            // A server that has drained does not come back, and the address must have moved when TCP repeats a SYN, after a second.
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

        if (await isReady(IPAddress.Loopback.ToString(), cancellationToken))
            return true;

        await foreach (var other in Task.WhenEach(others().Select(address => isReady(address, cancellationToken))))
        {
            if (await other)
                return false;
        }

        return await isListening(cancellationToken);
    }
}

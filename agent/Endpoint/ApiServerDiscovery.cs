using System.Net.Sockets;
using Cpctl.Agent.Logging;
using Cpctl.Agent.Platform;
using Cpctl.Cluster.KubernetesService;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Endpoint;

/// <summary>
/// Listens for <see cref="ApiAddressAnnouncer"/>, but only while none of a worker's known API servers answers. Announcements are not
/// authenticated, so a sender is used only if it presents the certificate of one of this cluster's API servers.
/// </summary>
/// <param name="port">The UDP port on which announcements arrive.</param>
/// <param name="isReady">Probes a server and verifies its certificate.</param>
/// <param name="logger">Logs the discovered server.</param>
internal sealed class ApiServerDiscovery(int port, Func<Uri, CancellationToken, Task<bool>> isReady, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>How long to listen for announcements. The port then closes, and reopens if there is still no API server.</summary>
    private static readonly TimeSpan ListeningLimit = TimeSpan.FromSeconds(30);

    private Uri? _found;

    /// <summary>
    /// Returns the known API servers plus the server that was discovered from an announcement, if any. The discovered server is forgotten
    /// once the given list contains it.
    /// </summary>
    public IReadOnlyList<Uri> AddTo(IReadOnlyList<Uri> listed)
    {
        if (_found is not { } found)
            return listed;
        if (!listed.Contains(found))
            return [.. listed, found];

        _found = null;
        return listed;
    }

    /// <param name="isNeeded">Returns true while no known server is ready.</param>
    public Task RunAsync(Func<bool> isNeeded, CancellationToken cancellationToken) =>
        new PeriodicLoop("server-discovery", time) { FirstPause = Interval }.RunAsync(
            token => isNeeded() ? ListenAsync(token) : Task.CompletedTask,
            Interval,
            cancellationToken
        );

    /// <summary>Returns when a server is found, or after <see cref="ListeningLimit"/>.</summary>
    internal async Task ListenAsync(CancellationToken cancellationToken)
    {
        using var limit = new TimeoutToken(ListeningLimit, time, cancellationToken);
        try
        {
            var server = await ReceiveAsync(limit.Token);
            _found = server;
            AgentLog.ServerAnnounced(logger, server.Authority);
        }
        catch (SocketException e)
        {
            TrackedWorkAttempt.Fail($"UDP port {port}: {e.Message}");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // No API server was announced in time.
        }
    }

    private async Task<Uri> ReceiveAsync(CancellationToken cancellationToken)
    {
        await foreach (var sender in AgentHost.Current.ReceiveAsync(port, cancellationToken))
        {
            var server = ApiServerProbe.At(sender.ToString());
            if (await isReady(server, cancellationToken))
                return server;
        }

        throw new OperationCanceledException(cancellationToken);
    }
}

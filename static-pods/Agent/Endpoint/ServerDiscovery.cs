using System.Net;
using System.Net.Sockets;
using Cpctl.StaticPods.ClusterService;
using Microsoft.Extensions.Logging;

namespace Cpctl.StaticPods.Agent.Endpoint;

/// <summary>
/// Finds an API server when none that a worker knows answers: it listens for <see cref="ServerAnnouncer"/>, and only then. Anybody can send
/// an announcement, so the sender counts only if it has the certificate of an API server of this cluster.
/// </summary>
/// <param name="port">UDP.</param>
/// <param name="isReady">Asks a server, and checks its certificate.</param>
/// <param name="time">Clock.</param>
/// <param name="logger">Told what was found.</param>
internal sealed class ServerDiscovery(int port, Func<Uri, CancellationToken, Task<bool>> isReady, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>Then the port closes, unless there still is no server.</summary>
    private static readonly TimeSpan ListeningLimit = TimeSpan.FromSeconds(30);

    private Uri? _found;

    /// <summary>The listed servers, and the one that was found until it is among them.</summary>
    public IReadOnlyList<Uri> AddTo(IReadOnlyList<Uri> listed)
    {
        if (_found is not { } found)
            return listed;
        if (!listed.Contains(found))
            return [.. listed, found];

        _found = null;
        return listed;
    }

    /// <param name="isNeeded">No known server is ready.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public async Task RunAsync(Func<bool> isNeeded, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            if (isNeeded())
                await ListenAsync(cancellationToken);
        }
    }

    /// <summary>Returns when a server is found, or after <see cref="ListeningLimit"/>.</summary>
    internal async Task ListenAsync(CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(ListeningLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            var server = await ReceiveAsync(either.Token);
            _found = server;
            AgentLog.ServerAnnounced(logger, server.Authority);
        }
        catch (SocketException e)
        {
            AgentLog.AnnouncementsNotReceived(logger, e.Message);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // Nobody announced a server.
        }
    }

    private async Task<Uri> ReceiveAsync(CancellationToken cancellationToken)
    {
        // Of both families where the machine has IPv6.
        using var socket = new Socket(SocketType.Dgram, ProtocolType.Udp);
        var any = new IPEndPoint(socket.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any, port);
        socket.Bind(any);
        while (true)
        {
            var received = await socket.ReceiveFromAsync(new byte[1], any, cancellationToken);
            var sender = ((IPEndPoint)received.RemoteEndPoint).Address;
            var server = ApiServerProbe.At((sender.IsIPv4MappedToIPv6 ? sender.MapToIPv4() : sender).ToString());
            if (await isReady(server, cancellationToken))
                return server;
        }
    }
}

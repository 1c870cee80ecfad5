using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Cpctl.Agent.Endpoint;
using Cpctl.Agent.Platform;
using Cpctl.KubeClient;

namespace Cpctl.Agent.Failover;

/// <summary>Relays the API server's etcd connections to another node's member.</summary>
internal sealed class EtcdRelay : IDisposable
{
    /// <summary>How long relayed requests may continue after GOAWAY. Watches are then cut, and resume at this node's etcd.</summary>
    internal static readonly TimeSpan Drain = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);

    private readonly CancellationTokenSource _end = new();
    private readonly ConcurrentDictionary<EtcdRelayConnection, byte> _connections = [];
    private readonly IReadOnlyList<Uri> _backends;
    private readonly EtcdRelayTls _tls;
    private readonly TimeProvider _time;
    private Socket? _listener;
    private volatile bool _isReturning;

    private EtcdRelay(IReadOnlyList<Uri> backends, EtcdRelayTls tls, TimeProvider time)
    {
        (_backends, _tls, _time) = (backends, tls, time);
        Port = AgentHost.Current.OpenProxy(0, () => backends, Listen, _end.Token);
    }

    public int Port { get; }

    public int Connections => _connections.Count;

    /// <summary>Listens on a free port of the loopback address.</summary>
    /// <exception cref="SocketException">No port is free.</exception>
    public static EtcdRelay Start(IReadOnlyList<Uri> backends, EtcdRelayTls tls, TimeProvider time) => new(backends, tls, time);

    /// <summary>Stops accepting, sends GOAWAY on every connection, and closes them after the drain period.</summary>
    public async Task DrainAsync()
    {
        _isReturning = true;
        _listener?.Dispose();
        try
        {
            await Task.WhenAll(_connections.Keys.Select(connection => connection.SendGoAwayAsync(_end.Token)));
            await Task.Delay(Drain, _time, _end.Token);
        }
        catch (OperationCanceledException)
        {
            // The relay was disposed early.
        }

        Dispose();
    }

    public void Dispose()
    {
        _listener?.Dispose();
        _end.Cancel();
        foreach (var connection in _connections.Keys)
            connection.Dispose();

        _tls.Dispose();
    }

    private static bool IsRefusal(Exception error) =>
        error is SocketException or IOException or AuthenticationException or ObjectDisposedException or OperationCanceledException;

    private int Listen()
    {
        _listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _listener.Listen();
        _ = AcceptAsync(_listener);
        return ((IPEndPoint)_listener.LocalEndPoint!).Port;
    }

    private async Task AcceptAsync(Socket listener)
    {
        try
        {
            while (true)
                _ = ServeAsync(await listener.AcceptAsync(_end.Token));
        }
        catch (Exception e) when (IsRefusal(e))
        {
            // The listener was closed.
        }
    }

    private async Task ServeAsync(Socket client)
    {
        // If no member can be reached, the client sees a closed connection and retries.
        using var ends = client;
        if (await ConnectAsync() is not { } etcd)
            return;

        try
        {
            client.NoDelay = true;
            using var connection = new EtcdRelayConnection(await _tls.AcceptAsync(client, _end.Token), etcd);
            _connections.TryAdd(connection, 0);
            var running = connection.RunAsync(_end.Token);
            if (_isReturning)
                await connection.SendGoAwayAsync(_end.Token);

            await running;
            _connections.TryRemove(connection, out _);
        }
        catch (Exception e) when (IsRefusal(e))
        {
            await etcd.DisposeAsync();
        }
    }

    private async Task<Stream?> ConnectAsync()
    {
        foreach (var backend in _backends)
        {
            Socket? socket = null;
            using var timeout = new TimeoutToken(ConnectTimeout, _time, _end.Token);
            try
            {
                socket = await UpstreamSocket.ConnectAsync(backend.DnsSafeHost, backend.Port, timeout.Token);
                return await _tls.ConnectAsync(socket, backend.DnsSafeHost, timeout.Token);
            }
            catch (Exception e) when (IsRefusal(e))
            {
                socket?.Dispose();
            }
        }

        return null;
    }
}

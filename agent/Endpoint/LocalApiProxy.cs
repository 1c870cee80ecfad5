using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Cpctl.Agent.Logging;
using Cpctl.Agent.Platform;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Endpoint;

/// <summary>
/// The node's local API proxy: a loopback port that forwards connections to a ready API server while this process runs. When a new agent
/// replaces the old agent, both listen on the port (SO_REUSEPORT), so that it never closes.
/// </summary>
/// <param name="port">Where to listen; any free one when 0.</param>
/// <param name="servers">The known API servers, preferred ones first.</param>
/// <param name="isReady">Probes a server. Must always return within a second.</param>
/// <param name="logger">Logs servers that are excluded or return.</param>
internal sealed class LocalApiProxy(
    int port,
    Func<IEnumerable<Uri>> servers,
    Func<Uri, CancellationToken, Task<bool>> isReady,
    TimeProvider time,
    ILogger logger
) : IDisposable
{
    /// <summary>
    /// The interval between rounds of probes. With <see cref="ProbeTimeout"/>, a failure is detected within two seconds of the last
    /// successful probe.
    /// </summary>
    internal static readonly TimeSpan BetweenRounds = TimeSpan.FromSeconds(1);

    /// <summary>The timeout for probing or connecting to a server.</summary>
    public static readonly TimeSpan ProbeTimeout = TimeSpan.FromMilliseconds(800);

    private static readonly TimeSpan AfterFailedAccept = TimeSpan.FromMilliseconds(100);

    // SOL_SOCKET and SO_REUSEPORT of Linux.
    private const int SocketLevel = 1;
    private const int ReusePort = 15;

    private readonly CancellationTokenSource _end = new();
    private readonly ConcurrentDictionary<ProxiedApiConnection, byte> _connections = [];
    private readonly ApiServerPool _pool = new();
    private readonly long _start = time.GetTimestamp();
    private readonly List<Socket> _listeners = [];
    private string? _lastProblem;

    /// <summary>Whether the loopback proxy for the API is listening. False while another program occupies its port.</summary>
    public bool IsOpen => Port is not null;

    /// <summary>The listening port; null while the endpoint is not open.</summary>
    public int? Port { get; private set; }

    /// <summary>Every server, whether it receives new connections, and its number of open connections.</summary>
    public IReadOnlyList<(Uri Server, bool IsInRotation, int Connections)> Servers =>
        [
            .. _pool.Servers.Select(known =>
                (known.Server, known.IsInRotation, _connections.Keys.Count(open => open.Server == known.Server))
            ),
        ];

    private TimeSpan Now => time.GetElapsedTime(_start);

    /// <summary>Starts listening. A failure is logged and retried by <see cref="RunAsync"/>.</summary>
    public void Open()
    {
        _pool.Follow(servers());
        try
        {
            Port = AgentHost.Current.OpenProxy(port, () => _pool.Order, ListenOnLoopback, _end.Token);
            _lastProblem = null;
        }
        catch (SocketException e)
        {
            if (_lastProblem != e.Message)
                AgentLog.EndpointNotOpen(logger, port, e.Message);
            _lastProblem = e.Message;
            TrackedWorkAttempt.Fail(
                $"port {port} can't be opened: {e.Message}",
                "Stop the program that has the port; `ss -ltnp` names it."
            );
        }
    }

    /// <summary>Probes the API servers until cancelled, so that connections go to a ready one.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        new PeriodicLoop("local-endpoint", time).RunAsync(RoundAsync, cancellationToken);

    private async Task<TimeSpan> RoundAsync(CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        if (!IsOpen)
            Open();
        await ProbeAsync(cancellationToken);
        return BetweenRounds - time.GetElapsedTime(started);
    }

    /// <summary>Probes the API servers that are due, and closes the connections to those that have been unhealthy for too long.</summary>
    internal async Task ProbeAsync(CancellationToken cancellationToken)
    {
        _pool.Follow(servers());
        var used = _connections.Keys.Select(connection => connection.Server).ToHashSet();
        await Task.WhenAll(_pool.Due(used, Now).Select(async server => Note(server, await isReady(server, cancellationToken))));

        var lost = _pool.Lost(used, Now);
        foreach (var connection in _connections.Keys.Where(connection => lost.Contains(connection.Server)))
            connection.Dispose();
    }

    public void Dispose()
    {
        _end.Cancel();
        foreach (var listener in _listeners)
            listener.Dispose();
        foreach (var connection in _connections.Keys)
            connection.Dispose();
    }

    private int ListenOnLoopback()
    {
        var opened = Listen(new IPEndPoint(IPAddress.Loopback, port));
        try
        {
            Listen(new IPEndPoint(IPAddress.IPv6Loopback, opened));
        }
        catch (SocketException)
        {
            // Listening on IPv6 is optional: the files that cpctl writes use the IPv4 loopback address.
        }

        return opened;
    }

    private int Listen(IPEndPoint address)
    {
        var listener = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            listener.SetRawSocketOption(SocketLevel, ReusePort, BitConverter.GetBytes(1));
            listener.Bind(address);
            listener.Listen();
        }
        catch (SocketException)
        {
            listener.Dispose();
            throw;
        }

        _listeners.Add(listener);
        _ = AcceptAsync(listener);
        return ((IPEndPoint)listener.LocalEndPoint!).Port;
    }

    private async Task AcceptAsync(Socket listener)
    {
        while (!_end.IsCancellationRequested)
        {
            try
            {
                _ = ServeAsync(await listener.AcceptAsync(_end.Token));
            }
            catch (SocketException e) when (!_end.IsCancellationRequested)
            {
                // Errors such as too many open files are transient. Keep accepting: without this port the node can't reach the API.
                FailureTracker.Current?.Notice("accepting connections to the local endpoint", e, FailureTracker.ReportAfter);
                await Task.Delay(AfterFailedAccept, time, CancellationToken.None);
            }
            catch (Exception e) when (e is SocketException or ObjectDisposedException or OperationCanceledException)
            {
                return;
            }
        }
    }

    private async Task ServeAsync(Socket client)
    {
        // If no server accepts the connection, the client sees it closed and retries.
        using var accepted = client;
        client.NoDelay = true;
        if (await ConnectAsync() is not var (socket, server))
            return;

        using var connection = new ProxiedApiConnection(client, socket, server);
        _connections.TryAdd(connection, 0);
        try
        {
            await connection.RunAsync(_end.Token);
        }
        finally
        {
            _connections.TryRemove(connection, out _);
        }
    }

    private async Task<(Socket Socket, Uri Server)?> ConnectAsync()
    {
        foreach (var server in _pool.Order)
        {
            using var timeout = new TimeoutToken(ProbeTimeout, time, _end.Token);
            try
            {
                return (await UpstreamSocket.ConnectAsync(server.DnsSafeHost, server.Port, timeout.Token), server);
            }
            catch (Exception e) when (e is SocketException or OperationCanceledException)
            {
                if (_end.IsCancellationRequested)
                    return null;
                Note(server, isReady: false);
            }
        }

        return null;
    }

    private void Note(Uri server, bool isReady)
    {
        if (!_pool.Note(server, isReady, Now))
            return;
        if (isReady)
            AgentLog.ServerReturned(logger, server.Authority);
        else
            AgentLog.ServerLeftOut(logger, server.Authority);
    }
}

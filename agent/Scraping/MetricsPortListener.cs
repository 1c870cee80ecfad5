using System.Net;
using System.Net.Sockets;
using Cpctl.KubeClient.Runtime;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Cpctl.Agent.Scraping;

/// <summary>
/// Accepts the connections of the metrics port for Kestrel. While the limit of connections is reached, further clients wait in the
/// kernel's queue. Kestrel's own limit would refuse them, so clients without credentials could lock Prometheus out.
/// </summary>
internal sealed class MetricsPortListener(IPEndPoint address, MetricsPortTls tls, TimeProvider time, ILogger logger)
    : IConnectionListenerFactory,
        IConnectionListener
{
    /// <summary>The maximum size of a request's headers. A token with many groups has about 8 KiB.</summary>
    private const int MaxHeaderBytes = 16 * 1024;

    private readonly Socket _socket = new(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
    private readonly ConnectionLimiter _places = new(time);
    private readonly CancellationTokenSource _closing = new();
    private readonly FailureTracker? _failures = FailureTracker.Current;

    public EndPoint EndPoint { get; private set; } = address;

    /// <summary>Whether this listener has stopped accepting connections, because it was closed or its socket failed.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>Opens the port and starts Kestrel. Stopping that server ends all connections and disposes this listener.</summary>
    /// <exception cref="SocketException">The port can't be opened.</exception>
    public async Task<KestrelServer> StartAsync(IHttpApplication<IFeatureCollection> application)
    {
        _socket.Bind(EndPoint);
        _socket.Listen();
        EndPoint = _socket.LocalEndPoint!;

        var closing = _closing.Token;
        var options = new KestrelServerOptions
        {
            AddServerHeader = false,
            Limits = { MaxRequestHeadersTotalSize = MaxHeaderBytes, MaxRequestBodySize = 0 },
        };
        options.Listen(EndPoint, port =>
        {
            port.Protocols = HttpProtocols.Http1;
            port.Use(http => connection => ServeAsync((ScrapeConnection)connection, http, closing));
        });

        // Kestrel gets no logger, so that clients without credentials can't fill the agent's log.
        var server = new KestrelServer(Options.Create(options), this, NullLoggerFactory.Instance);
        await server.StartAsync(application, CancellationToken.None);
        return server;
    }

    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) => new(this);

    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
    {
        Socket? client = null;
        try
        {
            while (true)
            {
                client = await _socket.AcceptAsync(_closing.Token);
                var from = (client.RemoteEndPoint as IPEndPoint)?.Address ?? IPAddress.None;
                if (await _places.TakeAsync(from, _closing.Token) is { } place)
                    return new ScrapeConnection(client, place, time, logger);
                client.Dispose();
            }
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            client?.Dispose();
            HasEnded = true;
            return null;
        }
    }

    public async ValueTask UnbindAsync(CancellationToken cancellationToken = default) => await _closing.CancelAsync();

    public ValueTask DisposeAsync()
    {
        _socket.Dispose();
        _closing.Dispose();
        return ValueTask.CompletedTask;
    }

    private async Task ServeAsync(ScrapeConnection connection, ConnectionDelegate http, CancellationToken closing)
    {
        // Set the failure tracker again, because Kestrel does not pass its creator's execution context on to connections.
        FailureTracker.Current = _failures;
        await connection.ServeAsync(tls, http, closing);
        if (!connection.Place.IsAuthorized)
            await Task.Delay(ConnectionLimiter.Least, time, closing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _places.GiveBack(connection.Place);
    }
}

using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Cpctl.Api.Kubernetes.Runtime;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Scraping;

/// <summary>Serves the node's metrics to a remote Prometheus while spec.metrics enables that.</summary>
/// <param name="address">The node's address and metrics port.</param>
/// <param name="isEnabled">Polled every few seconds.</param>
/// <param name="connection">Serves a client.</param>
internal sealed partial class ScrapeServer(
    IPEndPoint address,
    Func<bool> isEnabled,
    ScrapeConnection connection,
    TimeProvider time,
    ILogger logger
) : IController, IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly ConnectionPlaces _places = new(time);
    private string? _told;

    public string Name => "node-metrics";

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await UntilAsync(isEnabled, cancellationToken);
                await ListenAsync(cancellationToken);
                _told = null;
            }
            catch (SocketException e)
            {
                // Another process has the port, or the address is not configured yet.
                if (_told != e.Message)
                    LogNotListening(logger, address, e.Message);
                _told = e.Message;
                await Task.Delay(Interval, time, cancellationToken);
            }
        }
    }

    public void Dispose() => connection.Dispose();

    /// <summary>Listens until metrics are disabled.</summary>
    private async Task ListenAsync(CancellationToken cancellationToken)
    {
        using var listener = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(address);
        listener.Listen();
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var accepting = AcceptAsync(listener, end.Token);
        try
        {
            await await Task.WhenAny(accepting, UntilAsync(() => !isEnabled(), end.Token));
        }
        finally
        {
            await end.CancelAsync();
            await accepting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task UntilAsync(Func<bool> condition, CancellationToken cancellationToken)
    {
        while (!condition())
            await Task.Delay(Interval, time, cancellationToken);
    }

    private async Task AcceptAsync(Socket listener, CancellationToken cancellationToken)
    {
        while (true)
        {
            var client = await listener.AcceptAsync(cancellationToken);
            try
            {
                var from = (client.RemoteEndPoint as IPEndPoint)?.Address ?? IPAddress.None;
                if (await _places.TakeAsync(from, cancellationToken) is { } place)
                    _ = ServeAsync(client, place, cancellationToken);
                else
                    client.Dispose();
            }
            catch (OperationCanceledException)
            {
                client.Dispose();
                throw;
            }
        }
    }

    private async Task ServeAsync(Socket client, ConnectionPlace place, CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            using (client)
            {
                var serving = connection.ServeAsync(client, () => place.IsAuthorized = true, end.Token);
                if (await Task.WhenAny(serving, place.Lost) != serving)
                    await end.CancelAsync();
                await serving;
            }
        }
        catch (Exception e) when (e is SocketException or IOException or AuthenticationException or OperationCanceledException)
        {
            // The client disconnected, timed out or does not speak TLS; or a component aborted its response, which the client can detect.
        }
        catch (Exception e)
        {
            LogFailed(logger, e);
        }

        if (!place.IsAuthorized)
            await Task.Delay(ConnectionPlaces.Least, time, CancellationToken.None);
        _places.GiveBack(place);
    }

    [LoggerMessage(4270, LogLevel.Warning, "metrics are not served on {Address}: {Reason}")]
    private static partial void LogNotListening(ILogger logger, IPEndPoint address, string reason);

    [LoggerMessage(4271, LogLevel.Warning, "a request for metrics could not be answered")]
    private static partial void LogFailed(ILogger logger, Exception error);
}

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
    private (Socket Listener, CancellationTokenSource End, Task Accepting)? _listening;

    public string Name => "node-metrics";

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await new PeriodicLoop(Name, time).RunAsync(_ => FollowAsync(), Interval, cancellationToken);
        }
        finally
        {
            await CloseAsync();
        }
    }

    public void Dispose() => connection.Dispose();

    /// <summary>Opens or closes the port as the spec says, and reopens it after the listener has failed.</summary>
    private async Task FollowAsync()
    {
        var isWanted = isEnabled();
        if (!isWanted || _listening?.Accepting.IsCompleted == true)
            await CloseAsync();
        if (!isWanted || _listening is not null)
            return;

        var listener = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            listener.Bind(address);
            listener.Listen();
            var end = new CancellationTokenSource();
            _listening = (listener, end, AcceptAsync(listener, end.Token));
        }
        catch (SocketException e)
        {
            listener.Dispose();
            Attempt.Fail(
                $"metrics are not served on {address}: {e.Message}",
                "Stop the process that has the port, or disable spec.metrics."
            );
        }
    }

    private async Task CloseAsync()
    {
        if (_listening is not var (listener, end, accepting))
            return;

        _listening = null;
        await end.CancelAsync();
        await accepting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        listener.Dispose();
        end.Dispose();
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
            FailureTracker.Current?.Notice("serving metrics", e);
        }

        if (!place.IsAuthorized)
            await Task.Delay(ConnectionPlaces.Least, time, CancellationToken.None);
        _places.GiveBack(place);
    }

    [LoggerMessage(4271, LogLevel.Warning, "a request for metrics could not be answered")]
    private static partial void LogFailed(ILogger logger, Exception error);
}

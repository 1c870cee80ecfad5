using System.Net;
using System.Net.Sockets;
using Cpctl.Agent.Platform;
using Cpctl.KubeClient.Runtime;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Scraping;

/// <summary>Serves the node's metrics to a remote Prometheus while spec.metrics enables that.</summary>
/// <param name="address">The node's address and metrics port.</param>
/// <param name="isEnabled">Polled every few seconds.</param>
internal sealed class MetricsServer(IPEndPoint address, Func<bool> isEnabled, ScrapeHandler handler, TimeProvider time, ILogger logger)
    : IController,
        IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private (MetricsPortListener Listener, KestrelServer Server)? _listening;

    public string Name => "node-metrics";

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await AgentHost.Current.ServeMetricsAsync(
                () => new PeriodicLoop(Name, time).RunAsync(_ => FollowAsync(), Interval, cancellationToken),
                cancellationToken
            );
        }
        finally
        {
            await CloseAsync();
        }
    }

    public void Dispose() => handler.Dispose();

    /// <summary>Opens or closes the port as the spec says, and reopens it after the listener has failed.</summary>
    private async Task FollowAsync()
    {
        var isWanted = isEnabled();
        if (!isWanted || _listening?.Listener.HasEnded == true)
            await CloseAsync();
        if (!isWanted || _listening is not null)
            return;

        var listener = new MetricsPortListener(address, handler.Tls, time, logger);
        try
        {
            _listening = (listener, await listener.StartAsync(handler));
        }
        catch (SocketException e)
        {
            await listener.DisposeAsync();
            TrackedWorkAttempt.Fail(
                $"metrics are not served on {address}: {e.Message}",
                "Stop the process that has the port, or disable spec.metrics."
            );
        }
    }

    private async Task CloseAsync()
    {
        if (_listening is not var (_, server))
            return;

        _listening = null;

        // A cancelled token tells Kestrel to abort requests instead of waiting for them.
        await server.StopAsync(new CancellationToken(canceled: true));
    }
}

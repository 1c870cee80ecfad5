using System.IO.Pipelines;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Scraping;

/// <summary>
/// One client's connection to the metrics port. This class handles TLS and the timeouts, and Kestrel runs HTTP on top of it. Kestrel's own
/// TLS is not used, because it needs a dependency injection container.
/// </summary>
internal sealed partial class ScrapeConnection(Socket socket, ConnectionPermit place, TimeProvider time, ILogger logger) : ConnectionContext
{
    /// <summary>The time limit for the TLS handshake and the request. Prometheus sends both at once.</summary>
    private static readonly TimeSpan RequestLimit = TimeSpan.FromSeconds(3);

    /// <summary>The time limit for the response. Prometheus's default scrape timeout is ten seconds.</summary>
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(30);

    private readonly CancellationTokenSource _limit = new(RequestLimit, time);

    public override string ConnectionId { get; set; } = place.From.ToString();

    public override IFeatureCollection Features { get; } = new FeatureCollection();

    public override IDictionary<object, object?> Items { get; set; } = new ConnectionItems();

    /// <summary>The decrypted streams, which exist once the handshake is done.</summary>
    public override IDuplexPipe Transport { get; set; } = null!;

    public ConnectionPermit Place => place;

    /// <summary>The user named by the client's certificate; null without a trusted one.</summary>
    public UserInfo? Holder { get; private set; }

    /// <summary>Serves the client until it is answered, is displaced or runs out of time, then closes the socket. Never throws.</summary>
    /// <param name="http">Kestrel's handling of a connection. Requests find this connection among their features.</param>
    public async Task ServeAsync(MetricsPortTls tls, ConnectionDelegate http, CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _limit.Token);
        ConnectionClosed = end.Token;
        Features.Set(this);
        try
        {
            using (socket)
            {
                var serving = ExchangeAsync(tls, http);
                if (await Task.WhenAny(serving, place.Lost) != serving)
                    await end.CancelAsync();
                await serving;
            }
        }
        catch (Exception e)
        {
            Fail(e);
        }
    }

    /// <summary>Switches the connection's deadline from the request timeout to the response timeout.</summary>
    public void BeginAnswer() => _limit.CancelAfter(AnswerLimit);

    /// <summary>Closes the connection. Logs the error unless a client or a component disconnected, timed out or failed at TLS.</summary>
    public void Fail(Exception error)
    {
        socket.Dispose();
        if (error is SocketException or IOException or AuthenticationException or OperationCanceledException)
            return;

        LogFailed(logger, error);
        FailureTracker.Current?.Notice("serving metrics", error);
    }

    public override void Abort(ConnectionAbortedException abortReason) => socket.Dispose();

    public override ValueTask DisposeAsync()
    {
        _limit.Dispose();
        return base.DisposeAsync();
    }

    private async Task ExchangeAsync(MetricsPortTls tls, ConnectionDelegate http)
    {
        await using var client = new SslStream(new NetworkStream(socket));
        await client.AuthenticateAsServerAsync(tls.ServerOptions(user => Holder = user), ConnectionClosed);
        var response = new Pipe();
        Transport = new DuplexPipe(PipeReader.Create(client, new StreamPipeReaderOptions(leaveOpen: true)), response.Writer);
        var sending = SendAsync(response.Reader, client);
        try
        {
            await http(this);
        }
        finally
        {
            await Transport.Input.CompleteAsync();
            await Transport.Output.CompleteAsync();
            await sending;
        }
    }

    private async Task SendAsync(PipeReader response, SslStream client)
    {
        try
        {
            await response.CopyToAsync(client, ConnectionClosed);
            await client.ShutdownAsync().WaitAsync(ConnectionClosed);
        }
        finally
        {
            // Close the socket to end Kestrel's pending read. Kestrel learns that the client is gone only from ConnectionClosed.
            socket.Dispose();
            await response.CompleteAsync();
            await _limit.CancelAsync();
        }
    }

    [LoggerMessage(4271, LogLevel.Warning, "a request for metrics could not be answered")]
    private static partial void LogFailed(ILogger logger, Exception error);

    private sealed record DuplexPipe(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}

using System.Net;
using System.Net.Sockets;
using Cpctl.Agent.Platform;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.LocalApi;

/// <summary>
/// A minimal HTTP/1.1 server for any stream socket: it ignores headers and bodies and answers one request per connection. HttpListener does
/// not support Unix sockets; docs/decisions/written-by-hand.md compares this class with ASP.NET.
/// </summary>
public sealed partial class MinimalHttpServer(
    Func<string, string, CancellationToken, Task<HttpReply>> answer,
    TimeProvider time,
    ILogger logger
)
{
    /// <summary>The time limit for reading a request, so that a silent client can't hold a connection open.</summary>
    private static readonly TimeSpan RequestLimit = TimeSpan.FromSeconds(5);

    /// <summary>How long the answer may take once the request is read.</summary>
    public TimeSpan AnswerLimit { get; init; } = RequestLimit;

    /// <summary>Serves a TCP port, or a Unix socket that only root may use.</summary>
    /// <param name="opened">Called once the address accepts connections.</param>
    /// <exception cref="SocketException">The address is in use.</exception>
    /// <exception cref="OperationCanceledException">
    /// On cancellation. The method never returns normally, so a caller that retries can't mistake cancellation for a failure.
    /// </exception>
    public Task RunAsync(EndPoint address, Action opened, CancellationToken cancellationToken) =>
        AgentHost.Current.ListenAsync(address, opened, connection => ServeAsync(connection, cancellationToken), cancellationToken);

    /// <summary>Answers one request, and closes the connection.</summary>
    internal async Task ServeAsync(Stream connection, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(RequestLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, limit.Token);
        await using var stream = connection;
        try
        {
            var request = await HttpRequest.ReadAsync(stream, either.Token);
            limit.CancelAfter(AnswerLimit);
            var reply = request is { } read
                ? await answer(read.Method, read.Path, either.Token)
                : HttpReply.Text(400, "not an HTTP request this server understands");
            await reply.WriteAsync(stream, either.Token);
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException or IOException)
        {
            // The client disconnected or timed out.
        }
        catch (Exception e)
        {
            LogFailed(logger, e);
            FailureTracker.Current?.Notice("answering a local request", e);
        }
    }

    [LoggerMessage(4050, LogLevel.Warning, "a local request could not be answered")]
    private static partial void LogFailed(ILogger logger, Exception error);
}

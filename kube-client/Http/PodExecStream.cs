using System.Net.WebSockets;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.KubeClient.Http;

/// <summary>
/// Reads and writes the WebSocket of a pod exec, where each message begins with a byte that names its channel. This is version 4 of the
/// remotecommand protocol (k8s.io/apimachinery/pkg/util/remotecommand), which every API server from 1.4 on speaks.
/// </summary>
internal static class PodExecStream
{
    internal const string Protocol = "v4.channel.k8s.io";

    private const int Output = 1;
    private const int Error = 2;
    private const int Status = 3;

    /// <exception cref="KubernetesTransportException">The stream ended without a status.</exception>
    internal static async Task<PodExecResult> ReadAsync(WebSocket socket, Stream output, CancellationToken cancellationToken)
    {
        using var error = new MemoryStream();
        using var status = new MemoryStream();
        var buffer = new byte[32 * 1024];
        try
        {
            int? channel = null;
            while (
                await socket.ReceiveAsync(buffer.AsMemory(), cancellationToken) is { MessageType: not WebSocketMessageType.Close } received
            )
            {
                var content = buffer.AsMemory(0, received.Count);
                if (channel is null && !content.IsEmpty)
                {
                    channel = content.Span[0];
                    content = content[1..];
                }

                var target = channel switch
                {
                    Output => output,
                    Error => error,
                    Status => status,
                    _ => Stream.Null,
                };
                await target.WriteAsync(content, cancellationToken);
                channel = received.EndOfMessage ? null : channel;
            }
        }
        catch (Exception e)
            when (e is WebSocketException || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            // Report a broken connection: a WebSocket signals an unanswered ping by throwing a cancellation.
            throw new KubernetesTransportException($"The program's output broke off: {e.Message}", e);
        }

        return Outcome(Encoding.UTF8.GetString(status.ToArray()), Encoding.UTF8.GetString(error.ToArray()));
    }

    /// <summary>
    /// Copies a stream to the program's standard input (channel 0). Version 4 of the exec protocol can't close one channel, so the program
    /// sees the end of its input only when the socket closes.
    /// </summary>
    internal static async Task WriteAsync(WebSocket socket, Stream input, CancellationToken cancellationToken)
    {
        var message = new byte[1 + (32 * 1024)];
        try
        {
            // Send each chunk of input in one WebSocket frame, because the server treats every frame as a whole message.
            for (int read; (read = await input.ReadAsync(message.AsMemory(1), cancellationToken)) > 0; )
                await socket.SendAsync(message.AsMemory(0, 1 + read), WebSocketMessageType.Binary, endOfMessage: true, cancellationToken);
        }
        catch (Exception e) when (e is WebSocketException or OperationCanceledException)
        {
            // Ignore the error; ReadAsync reports how the program or the connection ended.
        }
    }

    private static PodExecResult Outcome(string status, string error)
    {
        try
        {
            var json = StrictJson.Parse(status) as JsonObject ?? throw new JsonException("it is no object");
            return new PodExecResult(json["status"]?.ToString() == "Success", json["message"]?.ToString() ?? "", error);
        }
        catch (JsonException e)
        {
            throw new KubernetesTransportException("The program's output broke off: its exit status is unknown.", e);
        }
    }
}

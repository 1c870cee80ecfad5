using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.KubeClient.Http;

/// <summary>
/// Reads the lines of a watch. A stream that stays silent for too long is ended so that the watch is reopened: pings detect half-open
/// connections, but not a server or proxy that has lost the watch. Silence is not an error, because API servers send no bookmarks for a
/// kind that never changes.
/// </summary>
internal sealed class WatchStream<T>(ResourceType<T> type, TimeSpan idleLimit, TimeProvider time)
    where T : class, IKubeObject
{
    /// <param name="stream">The response's body.</param>
    /// <param name="overall">The client's timeout for the whole watch, a little longer than the server's.</param>
    public async IAsyncEnumerable<WatchEvent<T>> ReadAsync(
        Stream stream,
        TimeoutToken overall,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var pipe = PipeReader.Create(stream, new StreamPipeReaderOptions(leaveOpen: true));
        try
        {
            while (true)
            {
                if (await TryReadAsync(pipe, overall, cancellationToken) is not { } read)
                    yield break;

                var buffer = read.Buffer;
                while (TryTakeLine(ref buffer, out var line))
                {
                    if (Parse(line) is { } change)
                        yield return change;
                }

                pipe.AdvanceTo(buffer.Start, buffer.End);
                if (read.IsCompleted)
                    yield break;
            }
        }
        finally
        {
            await pipe.CompleteAsync();
        }
    }

    private static bool TryTakeLine(ref ReadOnlySequence<byte> buffer, out ReadOnlySequence<byte> line)
    {
        if (buffer.PositionOf((byte)'\n') is not { } end)
        {
            line = default;
            return false;
        }

        line = buffer.Slice(0, end);
        buffer = buffer.Slice(buffer.GetPosition(1, end));
        return true;
    }

    /// <returns>The data that was read; null if the stream was silent for too long or the whole watch timed out.</returns>
    private async Task<ReadResult?> TryReadAsync(PipeReader pipe, TimeoutToken overall, CancellationToken cancellationToken)
    {
        using var idle = new TimeoutToken(idleLimit, time, overall.Token);
        try
        {
            return await pipe.ReadAsync(idle.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return null;
        }
        catch (Exception ex) when (ex is IOException or HttpRequestException)
        {
            throw new KubernetesTransportException($"The watch of {type.Plural} broke off: {ex.Message}", ex);
        }
    }

    private WatchEvent<T>? Parse(ReadOnlySequence<byte> line)
    {
        if (line.IsEmpty)
            return null;

        try
        {
            using var document = JsonDocument.Parse(line);
            var kind = document.RootElement.GetProperty("type").GetString();
            var body = document.RootElement.GetProperty("object");
            return kind switch
            {
                "ADDED" => new WatchEvent<T>(WatchEventType.Added, Object(body)),
                "MODIFIED" => new WatchEvent<T>(WatchEventType.Modified, Object(body)),
                "DELETED" => new WatchEvent<T>(WatchEventType.Deleted, Object(body)),
                "BOOKMARK" => new WatchEvent<T>(WatchEventType.Bookmark, Bookmark(body)),
                "ERROR" => throw ApiErrorParser.From(body.Deserialize(ApiStatusJson.Default.ApiStatus)),
                _ => null,
            };
        }
        catch (Exception ex) when (ex is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            throw new KubernetesTransportException($"The watch of {type.Plural} sent something that is no event: {ex.Message}", ex);
        }
    }

    /// <summary>
    /// Parses only the metadata of a watch bookmark. The server sends the other fields empty, with nulls that would fail deserialization.
    /// </summary>
    private T Bookmark(JsonElement body) =>
        JsonSerializer.Deserialize($"{{\"metadata\":{body.GetProperty("metadata").GetRawText()}}}", type.Json)!;

    private T Object(JsonElement body) => body.Deserialize(type.Json) ?? throw new JsonException("the object is null");
}

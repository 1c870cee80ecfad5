using System.Buffers;
using System.Collections;
using System.Text.Json;

namespace Cpctl.KubeClient.Http;

/// <summary>
/// Rejects JSON responses with null in a list, which the deserializer accepts even for non-nullable elements. Real API servers never send
/// such a null in a typed field and callers do not expect one, so this stream checks all lists in one place.
/// </summary>
/// <param name="answer">The response body, JSON in UTF-8. The caller keeps ownership.</param>
internal sealed class NullRejectingJsonStream(Stream answer) : Stream
{
    private readonly ArrayBufferWriter<byte> _rest = new();
    private readonly BitArray _isArray = new(65);
    private JsonReaderState _state;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <exception cref="JsonException">A list contains null, or the data is not JSON.</exception>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var count = await answer.ReadAsync(buffer, cancellationToken);
        Scan(buffer.Span[..count]);
        return count;
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    /// <inheritdoc cref="ReadAsync(Memory{byte}, CancellationToken)"/>
    public override int Read(byte[] buffer, int offset, int count)
    {
        var read = answer.Read(buffer, offset, count);
        Scan(buffer.AsSpan(offset, read));
        return read;
    }

    public override void Flush() { }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    private void Scan(ReadOnlySpan<byte> bytes)
    {
        // Do nothing at the end of the stream; the deserializer detects a truncated document.
        if (bytes.IsEmpty)
            return;
        _rest.Write(bytes);
        var reader = new Utf8JsonReader(_rest.WrittenSpan, isFinalBlock: false, _state);
        while (reader.Read())
        {
            switch (reader.TokenType)
            {
                // Track each nesting level. The JSON reader rejects nesting deeper than 64, so the depth is always a valid index.
                case JsonTokenType.StartArray or JsonTokenType.StartObject:
                    _isArray[reader.CurrentDepth + 1] = reader.TokenType == JsonTokenType.StartArray;
                    break;
                case JsonTokenType.Null when _isArray[reader.CurrentDepth]:
                    throw new JsonException("a list has null among its items");
            }
        }

        _state = reader.CurrentState;
        Keep((int)reader.BytesConsumed);
    }

    private void Keep(int consumed)
    {
        var rest = _rest.WrittenSpan[consumed..].ToArray();
        _rest.ResetWrittenCount();
        _rest.Write(rest);
    }
}

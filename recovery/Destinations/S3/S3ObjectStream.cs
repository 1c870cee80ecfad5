using Amazon.S3.Model;
using Cpctl.KubeClient;

namespace Cpctl.Recovery.Destinations.S3;

/// <summary>Reads an object sequentially. After a broken connection it resumes at the same offset of the same object (by ETag).</summary>
internal sealed class S3ObjectStream(S3Connection connection, string name, TimeProvider time) : Stream
{
    /// <summary>The limit of consecutive reconnects that deliver no data.</summary>
    private const int MostBreaks = 5;

    private static readonly TimeSpan SilentFor = TimeSpan.FromMinutes(1);

    private GetObjectResponse? _answer;
    private string? _tag;
    private long? _length;
    private long _position;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => _position;
        set => throw new NotSupportedException();
    }

    /// <summary>Sends the GET request for the S3 object. Calling this up front reports a missing object before the first read.</summary>
    public async Task OpenAsync(CancellationToken cancellationToken)
    {
        var request = new GetObjectRequest
        {
            BucketName = connection.Location.Bucket,
            Key = connection.Location.KeyOf(name),
            EtagToMatch = _tag,

            // Always request a range, or the SDK verifies the ETag as an MD5, which can make Dispose throw. cpctl checks a SHA-256 instead.
            ByteRange = _length is { } length ? new ByteRange(_position, length - 1) : new ByteRange("bytes=0-"),
        };
        try
        {
            _answer = await connection.CallAsync($"read {name}", s3 => s3.GetObjectAsync(request, cancellationToken), cancellationToken);
        }
        catch (S3Exception e) when (_length is null && e.Code is "InvalidRange" or "RequestedRangeNotSatisfiable")
        {
            // S3 rejects every byte range of an empty object, so the length is zero.
            _length = 0;
            return;
        }

        if (_length is null)
            (_length, _tag) = (_answer.ContentLength, _answer.ETag);
        else if (_answer.ContentLength != _length - _position)
            throw new IOException($"the connection broke while {name} was read, and the store does not support range requests");
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_position == _length)
            return 0;
        for (var breaks = 0; ; breaks++)
        {
            if (_answer is null)
                await OpenAsync(cancellationToken);
            using var limit = new TimeoutToken(SilentFor, time, cancellationToken);
            try
            {
                var read = await _answer!.ResponseStream.ReadAsync(buffer, limit.Token);
                if (read == 0 && buffer.Length > 0)
                    throw new EndOfStreamException("it ended too early");
                _position += read;
                return read;
            }
            catch (Exception e) when (e is not S3Exception && !cancellationToken.IsCancellationRequested)
            {
                CloseAnswer();
                if (breaks == MostBreaks)
                    throw new IOException($"{name} could not be read to its end: {e.Message}", e);
            }
        }
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException("read it asynchronously");

    public override void Flush() { }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            CloseAnswer();
        base.Dispose(disposing);
    }

    private void CloseAnswer()
    {
        _answer?.Dispose();
        _answer = null;
    }
}

using System.Buffers.Binary;

namespace Cpctl.Agent.Failover;

/// <summary>The parts of an HTTP/2 frame header (RFC 9113 section 4.1) that the relay needs.</summary>
/// <param name="PayloadBytes">The length of the payload after the header.</param>
/// <param name="EndsHeaders">False when the next frame continues a block of headers.</param>
internal readonly record struct Http2FrameHeader(int PayloadBytes, bool EndsHeaders)
{
    public const int HeaderBytes = 9;

    private const byte Headers = 1;
    private const byte PushPromise = 5;
    private const byte Continuation = 9;
    private const byte EndHeaders = 4;

    /// <summary>A GOAWAY frame without an error. Its last stream id is the maximum, so requests already on their way are served.</summary>
    public static ReadOnlyMemory<byte> GoAway { get; } = new byte[] { 0, 0, 8, 7, 0, 0, 0, 0, 0, 0x7f, 0xff, 0xff, 0xff, 0, 0, 0, 0 };

    public static Http2FrameHeader Read(ReadOnlySpan<byte> header) =>
        new(
            (int)(BinaryPrimitives.ReadUInt32BigEndian(header) >> 8),
            header[3] is not (Headers or PushPromise or Continuation) || (header[4] & EndHeaders) != 0
        );
}

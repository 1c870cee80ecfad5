using System.Buffers.Binary;

namespace Cpctl.Etcd.Database;

/// <summary>
/// Reads the records of one file of etcd's write-ahead log and verifies their checksums. A partly written record is normal at the end of
/// the last file, where it ends the log; in any other file it is damage. Source: etcd's wal/decoder.go.
/// </summary>
/// <param name="isLast">Whether no file follows.</param>
/// <param name="checksum">The checksum of the previous file's last record; zero for the first file.</param>
internal sealed class RaftLogReader(IByteSource source, bool isLast, uint checksum)
{
    private const int SectorSize = 512;
    private const ulong LengthMask = (1UL << 56) - 1;
    private byte[] _record = [];
    private (int At, int Length) _data;

    /// <summary>One of <see cref="RaftRecordKind"/>.</summary>
    public ulong Kind { get; private set; }

    public ReadOnlySpan<byte> Data => _record.AsSpan(_data.At, _data.Length);

    /// <summary>The byte offset after the last valid record read.</summary>
    public long End { get; private set; }

    public uint Checksum { get; private set; } = checksum;

    /// <returns>False at the end of the WAL file.</returns>
    /// <exception cref="InvalidDataException">The log file is damaged.</exception>
    public bool Next()
    {
        Span<byte> head = stackalloc byte[sizeof(ulong)];
        var headLength = source.Read(head, End);
        var frame = BinaryPrimitives.ReadUInt64LittleEndian(head);
        if (headLength == 0 || (headLength == head.Length && frame == 0))
            return false;

        var padding = frame >> 63 == 0 ? 0 : (int)((frame >> 56) & 7);
        var start = End + head.Length;
        var length = (long)(frame & LengthMask) + padding;
        if (headLength < head.Length || length > Math.Min(source.Length - start, Array.MaxLength))
            return Torn(isTorn: true);

        if (_record.Length < length)
            _record = new byte[Math.Max(length, Math.Min(2L * _record.Length, Array.MaxLength))];
        if (source.Read(_record.AsSpan(0, (int)length), start) != length)
            return Torn(isTorn: true);
        if (!TryTake(_record.AsSpan(0, (int)length - padding)))
            return Torn(HasEmptySector(_record.AsSpan(0, (int)length), start));
        End = start + length;
        return true;
    }

    private bool TryTake(ReadOnlySpan<byte> record)
    {
        var (kind, told) = (0UL, 0U);
        _data = default;
        try
        {
            var fields = new ProtoReader(record);
            while (fields.Next())
            {
                if (fields.Field == 1)
                    kind = fields.Number;
                else if (fields.Field == 2)
                    told = (uint)fields.Number;
                else if (fields.Field == 3 && record.Overlaps(fields.Bytes, out var at))
                    _data = (at, fields.Bytes.Length);
            }
        }
        catch (InvalidDataException)
        {
            return false;
        }

        // Compute the expected checksum. It continues across WAL files: a file's first record holds the previous file's last checksum.
        var expected = Crc32C.From(Checksum);
        expected.Add(Data);
        if (told != expected.Value && (kind != RaftRecordKind.Checksum || Checksum != 0))
            return false;
        (Kind, Checksum) = (kind, told);
        return true;
    }

    private bool Torn(bool isTorn) =>
        isTorn && isLast ? false : throw new InvalidDataException($"the log is damaged at byte {End} of a file");

    /// <summary>
    /// Detects a torn write: disks write whole sectors in any order, so an all-zero sector means the write never finished.
    /// </summary>
    private static bool HasEmptySector(ReadOnlySpan<byte> bytes, long start)
    {
        while (!bytes.IsEmpty)
        {
            var length = (int)Math.Min(SectorSize - (start % SectorSize), bytes.Length);
            if (!bytes[..length].ContainsAnyExcept((byte)0))
                return true;
            bytes = bytes[length..];
            start += length;
        }

        return false;
    }
}

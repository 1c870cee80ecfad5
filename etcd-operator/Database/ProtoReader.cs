namespace Cpctl.Etcd.Database;

/// <summary>Reads the fields of a protobuf message in place, without allocating: a database holds millions of messages.</summary>
public ref struct ProtoReader(ReadOnlySpan<byte> message)
{
    private const int Varint = 0;
    private const int LengthDelimited = 2;
    private ReadOnlySpan<byte> _rest = message;

    public int Field { get; private set; }

    /// <summary>The value of the current field if it is a varint.</summary>
    public ulong Number { get; private set; }

    /// <summary>The value of the current field if it is bytes, a string or a message.</summary>
    public ReadOnlySpan<byte> Bytes { get; private set; }

    /// <summary>Returns the bytes of a message's first field with this number; empty if it has none.</summary>
    public static ReadOnlySpan<byte> Find(ReadOnlySpan<byte> bytes, int number)
    {
        var fields = new ProtoReader(bytes);
        while (fields.Next())
        {
            if (fields.Field == number)
                return fields.Bytes;
        }

        return [];
    }

    /// <returns>False when the protobuf message has no more fields.</returns>
    /// <exception cref="InvalidDataException">The bytes are not a protobuf message, or use a wire type that etcd does not.</exception>
    public bool Next()
    {
        if (_rest.IsEmpty)
            return false;

        var tag = Take();
        Field = (int)Math.Min(tag >> 3, int.MaxValue);
        Number = Take();
        Bytes = [];
        switch (tag & 7)
        {
            case Varint:
                return true;
            case LengthDelimited when Number <= (ulong)_rest.Length:
                Bytes = _rest[..(int)Number];
                _rest = _rest[(int)Number..];
                return true;
            default:
                throw Broken();
        }
    }

    private ulong Take()
    {
        var value = 0UL;
        for (var i = 0; i < _rest.Length && i < 10; i++)
        {
            value |= (ulong)(_rest[i] & 0x7F) << (7 * i);
            if (_rest[i] < 0x80)
            {
                _rest = _rest[(i + 1)..];
                return value;
            }
        }

        throw Broken();
    }

    private static InvalidDataException Broken() => new("its value is not what etcd writes");
}

namespace Cpctl.Etcd.Database;

/// <summary>The fields of a stored mvccpb.KeyValue.</summary>
public readonly ref struct StoredKeyValue
{
    private const int KeyField = 1;
    private const int CreateRevisionField = 2;
    private const int ModRevisionField = 3;
    private const int VersionField = 4;
    private const int ValueField = 5;
    private const int LeaseField = 6;

    public ReadOnlySpan<byte> Key { get; private init; }

    public ReadOnlySpan<byte> Value { get; private init; }

    public int ValueSize => Value.Length;

    /// <summary>The id of the key's etcd lease; 0 for none.</summary>
    public ulong Lease { get; private init; }

    /// <summary>Whether this write created the key.</summary>
    public bool IsFirst => Version == 1;

    /// <summary>How often the key was written after its creation.</summary>
    internal int Rewrites => (int)Math.Clamp(Version, 1UL, int.MaxValue) - 1;

    private ulong CreateRevision { get; init; }

    private ulong ModRevision { get; init; }

    private ulong Version { get; init; }

    /// <exception cref="InvalidDataException">The bytes are not a valid KeyValue message.</exception>
    public static StoredKeyValue Parse(ReadOnlySpan<byte> message)
    {
        ReadOnlySpan<byte> key = [];
        ReadOnlySpan<byte> value = [];
        Span<ulong> numbers = stackalloc ulong[LeaseField + 1];
        numbers.Clear();
        var fields = new ProtoReader(message);
        while (fields.Next())
        {
            if (fields.Field == KeyField)
                key = fields.Bytes;
            else if (fields.Field == ValueField)
                value = fields.Bytes;
            else if (fields.Field is > 0 and <= LeaseField)
                numbers[fields.Field] = fields.Number;
        }

        return new StoredKeyValue
        {
            Key = key,
            Value = value,
            CreateRevision = numbers[CreateRevisionField],
            ModRevision = numbers[ModRevisionField],
            Version = numbers[VersionField],
            Lease = numbers[LeaseField],
        };
    }

    /// <summary>Serializes this etcd key-value pair with its value replaced.</summary>
    public byte[] With(ReadOnlySpan<byte> value) => With(value, ModRevision);

    /// <summary>Serializes this etcd key-value pair with its value and modification revision replaced.</summary>
    public byte[] With(ReadOnlySpan<byte> value, long revision) => With(value, (ulong)revision);

    private byte[] With(ReadOnlySpan<byte> value, ulong revision)
    {
        var message = new ProtoWriter();
        message.Bytes(KeyField, Key);
        message.Number(CreateRevisionField, CreateRevision);
        message.Number(ModRevisionField, revision);
        message.Number(VersionField, Version);
        message.Bytes(ValueField, value);
        return message.ToArray();
    }
}

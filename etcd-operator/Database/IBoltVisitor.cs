namespace Cpctl.Etcd.Database;

/// <summary>Receives the buckets and entries of a <see cref="BoltWalker"/> in key order. Spans are valid only during the call.</summary>
internal interface IBoltVisitor
{
    void Bucket(ReadOnlySpan<byte> name);

    /// <exception cref="InvalidDataException">The entry is not in etcd's format; the walk records the damage and continues.</exception>
    void Entry(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);
}

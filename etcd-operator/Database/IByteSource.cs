namespace Cpctl.Etcd.Database;

/// <summary>Random-access bytes: a database file, or a database embedded in another file.</summary>
public interface IByteSource
{
    /// <summary>The length in bytes.</summary>
    long Length { get; }

    /// <returns>The number of bytes read. It is less than the buffer's length only at the end of the source.</returns>
    /// <exception cref="IOException">The source can't be read.</exception>
    int Read(Span<byte> buffer, long offset);
}

namespace Cpctl.Etcd.Database;

/// <summary>Random-access bytes: a database file, or a database embedded in another file.</summary>
public interface IByteSource
{
    /// <summary>The length in bytes.</summary>
    long Length { get; }

    /// <returns>How many bytes were read: fewer than asked for only at the end.</returns>
    /// <exception cref="IOException">They can't be read.</exception>
    int Read(Span<byte> buffer, long offset);
}

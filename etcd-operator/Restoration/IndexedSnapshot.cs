using Cpctl.Etcd.Database;

namespace Cpctl.Etcd.Restoration;

/// <summary>
/// A snapshot that remembers which of its keys are present. Finding that out reads, and decrypts, all of it: once is enough for all that is
/// read from it and built of it. For one thread.
/// </summary>
/// <param name="snapshot">Nobody writes to it.</param>
public sealed class IndexedSnapshot(IByteSource snapshot) : IByteSource
{
    public long Length => snapshot.Length;

    /// <summary>Null until a whole pass has ended without damage.</summary>
    internal PresentKeys? Present { get; set; }

    public int Read(Span<byte> buffer, long offset) => snapshot.Read(buffer, offset);
}

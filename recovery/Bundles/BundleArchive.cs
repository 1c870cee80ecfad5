using Cpctl.Etcd.Database;
using Cpctl.Recovery.Age;

namespace Cpctl.Recovery.Bundles;

/// <summary>The tar archive in a bundle's file, decrypted and decompressed on demand.</summary>
internal sealed class BundleArchive : IDisposable
{
    private readonly Stack<IDisposable> _held = [];

    /// <param name="unwrap">Returns the file key; null for an unencrypted bundle.</param>
    /// <exception cref="AgeException">It can't be decrypted.</exception>
    /// <exception cref="BundleException">It can't be decompressed.</exception>
    /// <exception cref="IOException">It can't be read.</exception>
    public BundleArchive(string path, Func<IReadOnlyList<AgeStanza>, byte[]?>? unwrap)
    {
        try
        {
            Content = Beside = Hold(new FileByteSource(path));
            if (unwrap is not null && Hold(AgePayload.Open(Content, unwrap)) is var payload)
                (Content, Beside) = (payload, Hold(payload.CreateReader()));

            if (SeekableZstd.IsCompressed(Content))
                (Content, Beside) = (Hold(new SeekableZstd(Content)), Hold(new SeekableZstd(Beside)));
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public IByteSource Content { get; }

    /// <summary>A second reader of the backup's tar archive, for use by another thread.</summary>
    public IByteSource Beside { get; }

    public void Dispose()
    {
        while (_held.TryPop(out var one))
            one.Dispose();
    }

    private T Hold<T>(T part)
        where T : IDisposable
    {
        _held.Push(part);
        return part;
    }
}

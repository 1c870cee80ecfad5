using Cpctl.Etcd.Database;
using Cpctl.NodeLocal;
using Cpctl.Recovery.Age;

namespace Cpctl.Recovery.Bundles;

/// <summary>
/// A bundle that is being written. The snapshot is streamed to its final offset and verified, and then the manifest and the small files are
/// written into the gap before it.
/// </summary>
internal sealed class UnfinishedBundle : IDisposable
{
    private readonly WritebackStream _file;
    private readonly AgeWriter? _age;
    private readonly Func<IReadOnlyList<AgeStanza>, byte[]?>? _unwrap;
    private readonly int _gap;
    private FileByteSource? _stored;
    private AgePayload? _payload;
    private AgePayload? _beside;

    /// <param name="age">Encrypts into <paramref name="file"/>; null for an unencrypted bundle. This object disposes it.</param>
    public UnfinishedBundle(WritebackStream file, AgeWriter? age, Func<IReadOnlyList<AgeStanza>, byte[]?>? unwrap, int gap)
    {
        (_file, _age, _unwrap, _gap) = (file, age, unwrap, gap);
        if (age is null)
            file.Position = gap;
        else
            age.LeaveGap(gap);
    }

    /// <summary>The stream to which the etcd snapshot is written.</summary>
    public Stream Output => (Stream?)_age ?? _file;

    /// <summary>Ends the backup's tar archive, and returns two readers of the stored snapshot, one for each of two threads.</summary>
    /// <exception cref="IOException">The file can't be written.</exception>
    public (IByteSource Snapshot, IByteSource Beside) ReadBack()
    {
        var length = Output.Position - _gap;

        // A tar archive ends with two empty blocks.
        Output.Write(new byte[BundlePreamble.Padding(length) + (2 * BundlePreamble.TarBlock)]);
        _age?.Complete();
        _file.Flush();
        _stored = new FileByteSource(_file.Name);
        _payload = _unwrap is null ? null : AgePayload.Open(_stored, _unwrap);
        _beside = _payload?.CreateReader();
        return (
            new ByteSourceSlice((IByteSource?)_payload ?? _stored, _gap, length),
            new ByteSourceSlice((IByteSource?)_beside ?? _stored, _gap, length)
        );
    }

    /// <exception cref="IOException">The file can't be written.</exception>
    public void Finish(byte[] head)
    {
        if (_age is null)
        {
            _file.Position = 0;
            _file.Write(head);
        }
        else
        {
            _age.FillGap(head);
        }

        _file.Flush();
    }

    public void Dispose()
    {
        _beside?.Dispose();
        _payload?.Dispose();
        _stored?.Dispose();
        _age?.Dispose();
    }
}

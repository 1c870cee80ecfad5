using System.Text;
using Cpctl.Etcd.Database;

namespace Cpctl.Etcd.Tests.Database;

/// <summary>Lists one bucket of the database in a data directory.</summary>
internal sealed class BucketEntries(string bucket) : IBoltVisitor
{
    private readonly List<(byte[] Key, byte[] Value)> _found = [];
    private bool _isInside;

    public static List<(byte[] Key, byte[] Value)> Read(string directory, string bucketName)
    {
        using var file = new FileByteSource(Path.Combine(directory, "member/snap/db"));
        var meta = BoltMeta.Read(file);
        var entries = new BucketEntries(bucketName);
        new BoltWalker(file, meta, entries, new DatabaseDamageCollector(meta.PageSize)).Run(TestContext.Current.CancellationToken);
        return entries._found;
    }

    public void Bucket(ReadOnlySpan<byte> name) => _isInside = name.SequenceEqual(Encoding.UTF8.GetBytes(bucket));

    public void Entry(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (_isInside)
            _found.Add((key.ToArray(), value.ToArray()));
    }
}

using Etcdserverpb;
using Google.Protobuf;

namespace Cpctl.Etcd.Client;

public sealed partial class EtcdMemberClient
{
    /// <summary>Reads a page of the keys under a prefix through a quorum.</summary>
    /// <param name="prefix">Not empty.</param>
    /// <param name="after">The last key of the previous page; null for the first page.</param>
    /// <param name="limit">The maximum number of keys in a page.</param>
    /// <param name="revision">The revision of the first page, so that all pages are consistent; 0 for the newest.</param>
    public async Task<EtcdRangePage> RangeAsync(string prefix, string? after, int limit, long revision, CancellationToken cancellationToken)
    {
        var request = new RangeRequest
        {
            Key = after is null ? ByteString.CopyFromUtf8(prefix) : ByteString.CopyFromUtf8(after + '\0'),
            RangeEnd = EndOf(ByteString.CopyFromUtf8(prefix)),
            Limit = limit,
            Revision = revision,
        };
        var answer = await CallAsync(o => _keyValues.RangeAsync(request, o), _timeouts.Change, cancellationToken);
        return new EtcdRangePage([.. answer.Kvs.Select(ToValue)], revision == 0 ? Required(answer.Header).Revision : revision, answer.More);
    }

    /// <summary>Counts all keys with a linearizable read.</summary>
    public async Task<long> CountAsync(CancellationToken cancellationToken)
    {
        var every = ByteString.CopyFrom(0);
        var answer = await CallAsync(
            o =>
                _keyValues.RangeAsync(
                    new RangeRequest
                    {
                        Key = every,
                        RangeEnd = every,
                        CountOnly = true,
                    },
                    o
                ),
            _timeouts.Change,
            cancellationToken
        );
        return answer.Count;
    }

    /// <summary>
    /// Returns the end of the key range for a prefix, by incrementing the prefix's last byte. That can't overflow, because UTF-8 never
    /// contains the byte 255.
    /// </summary>
    private static ByteString EndOf(ByteString prefix)
    {
        var end = prefix.ToByteArray();
        end[^1]++;
        return ByteString.CopyFrom(end);
    }
}

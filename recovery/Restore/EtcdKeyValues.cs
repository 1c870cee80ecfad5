using Cpctl.Etcd.Client;

namespace Cpctl.Recovery.Restore;

/// <summary>The values under some key prefixes of a running etcd, all read at one revision.</summary>
internal sealed record EtcdKeyValues(long Revision, IReadOnlyDictionary<string, byte[]> Values)
{
    public const int Page = 500;

    /// <exception cref="EtcdException">The member or its quorum does not answer.</exception>
    public static async Task<EtcdKeyValues> ReadAsync(
        EtcdMemberClient etcd,
        IEnumerable<string> folders,
        CancellationToken cancellationToken
    )
    {
        var values = new Dictionary<string, byte[]>(StringComparer.Ordinal);
        var revision = await VisitAsync(etcd, folders, Page, value => values[value.Key] = value.Value.ToArray(), cancellationToken);
        return new EtcdKeyValues(revision, values);
    }

    /// <summary>Reads the values page by page without holding them.</summary>
    /// <returns>The revision at which they were read.</returns>
    /// <exception cref="EtcdException">The member or its quorum does not answer.</exception>
    public static async Task<long> VisitAsync(
        EtcdMemberClient etcd,
        IEnumerable<string> folders,
        int pageSize,
        Action<EtcdKeyValue> visit,
        CancellationToken cancellationToken
    )
    {
        var revision = 0L;
        foreach (var folder in folders)
        {
            string? last = null;
            EtcdRangePage page;
            do
            {
                page = await etcd.RangeAsync(folder, last, pageSize, revision, cancellationToken);
                revision = page.Revision;
                foreach (var value in page.Values)
                {
                    visit(value);
                    last = value.Key;
                }
            } while (page.HasMore);
        }

        return revision;
    }
}

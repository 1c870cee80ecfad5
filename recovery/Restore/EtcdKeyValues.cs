using Cpctl.Etcd.Client;

namespace Cpctl.Recovery.Restore;

/// <summary>The values under some key prefixes of a running etcd, all read at one revision.</summary>
internal sealed record EtcdKeyValues(long Revision, IReadOnlyDictionary<string, byte[]> Values)
{
    private const int Page = 500;

    /// <exception cref="EtcdException">The member or its quorum does not answer.</exception>
    public static async Task<EtcdKeyValues> ReadAsync(EtcdMember etcd, IEnumerable<string> folders, CancellationToken cancellationToken)
    {
        var values = new Dictionary<string, byte[]>(StringComparer.Ordinal);
        var revision = 0L;
        foreach (var folder in folders)
        {
            string? last = null;
            EtcdPage page;
            do
            {
                page = await etcd.RangeAsync(folder, last, Page, revision, cancellationToken);
                revision = page.Revision;
                foreach (var value in page.Values)
                    values[last = value.Key] = value.Value.ToArray();
            } while (page.HasMore);
        }

        return new EtcdKeyValues(revision, values);
    }
}

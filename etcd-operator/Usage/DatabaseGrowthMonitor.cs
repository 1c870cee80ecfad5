using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.KubeClient;

namespace Cpctl.Etcd.Usage;

/// <summary>
/// Warns before etcd's database reaches its quota. It normally only records the size. Near the quota, it also samples the newest writes to
/// find the client that causes the growth. Every operator tracks its node's member, so the forecast survives a change of etcd's leader.
/// </summary>
/// <param name="publish">Writes status.etcd.growth; null removes it.</param>
internal sealed class DatabaseGrowthMonitor(Func<EtcdGrowthStatus?, CancellationToken, Task> publish, TimeProvider time)
{
    private const int SampledRevisions = 100;

    /// <summary>How long a warning stays after its cause is gone, so that it does not flap with each compaction.</summary>
    private static readonly TimeSpan Hold = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan SampleLimit = TimeSpan.FromSeconds(3);

    private readonly QuotaForecast _forecast = new();
    private (DateTimeOffset At, DateTimeOffset FullAt)? _warned;
    private GroupedUsageCounters? _writes;
    private long _sampled;

    /// <summary>Updates the forecast. Call it before maintenance, which under NOSPACE compacts away the writes to be sampled.</summary>
    public async Task ObserveAsync(EtcdMemberClient member, MemberStatus status, ControlPlane cluster, CancellationToken cancellationToken)
    {
        // Ignore a learner: its database grows only because it is catching up.
        if (status.IsLearner)
            return;

        var now = time.GetUtcNow();
        var left = _forecast.Next(now, status.DbSizeInUse, cluster.Spec.Etcd.QuotaBackendBytes);
        if ((status.IsFull ? TimeSpan.Zero : left) is { } soon)
        {
            _warned = (now, now + soon);
            if (status.IsLeader)
                await SampleAsync(member, status.Revision, countsRewrites: soon <= EtcdUsage.LongestHistory, cancellationToken);
        }
        else if (now - _warned?.At >= Hold)
        {
            _warned = null;
            _writes = null;
        }

        var published = cluster.Status?.Etcd?.Growth;
        var growth = _warned is { } warned ? StatusOf(warned.FullAt, _writes?.Top()) : null;
        if (status.IsLeader && !status.IsFull && IsNews(growth, published, now))
            await publish(growth, cancellationToken);
    }

    private static EtcdGrowthStatus StatusOf(DateTimeOffset fullAt, WriterResourceUsage? top) =>
        new()
        {
            FullAt = Rfc3339.WholeSecond(fullAt),
            Writer = top?.Writer ?? "",
            Resource = top?.Resource ?? "",
            Namespace = top is null or { Namespace: "-" } ? "" : top.Namespace,
        };

    /// <summary>Whether the status needs an update. A predicted time must move by over a minute and a quarter of the time left.</summary>
    private static bool IsNews(EtcdGrowthStatus? growth, EtcdGrowthStatus? published, DateTimeOffset now) =>
        growth is { FullAt: { } after } && published is { FullAt: { } before }
            ? growth with { FullAt = before } != published
                || (after - before).Duration().TotalSeconds > Math.Max(60, (after - now).TotalSeconds / 4)
            : growth != published;

    /// <param name="countsRewrites">Whether to count the size of updates too, as they will fill the database before a compaction.</param>
    private async Task SampleAsync(EtcdMemberClient member, long revision, bool countsRewrites, CancellationToken cancellationToken)
    {
        var after = Math.Max(Math.Max(_sampled, 1), revision - SampledRevisions);
        _sampled = revision;
        while (after < revision && !await TrySampleAsync(member, after, revision, countsRewrites, cancellationToken))
            after += (revision - after + 1) / 2;
    }

    /// <returns>False if etcd has already compacted the start of the revision range.</returns>
    private async Task<bool> TrySampleAsync(
        EtcdMemberClient member,
        long after,
        long revision,
        bool countsRewrites,
        CancellationToken cancellationToken
    )
    {
        using var limit = new TimeoutToken(SampleLimit, cancellationToken);
        try
        {
            await foreach (var batch in member.WatchAllAsync(after, limit.Token))
            {
                foreach (var change in batch.Changes.Where(one => !one.IsDeletion))
                    Count(change, countsRewrites);
                if (batch.Changes is [.., var last] && last.Revision >= revision)
                    break;
            }
        }
        catch (EtcdException e) when (e.IsCompacted)
        {
            return false;
        }
        catch (Exception e) when (e is EtcdException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            // Give up on this sample, because the member is slow or unavailable. The next round samples later revisions.
        }

        return true;
    }

    private void Count(EtcdKeyChange change, bool countsRewrites)
    {
        var pair = StoredKeyValue.Parse(change.Pair.Span);
        _writes ??= new GroupedUsageCounters();
        var index = _writes.IndexOf(pair.Key, StoredWriter.Of(pair.Key, pair.Value).Name);
        _writes.All[index].Bytes += countsRewrites || pair.IsFirst ? pair.Key.Length + pair.ValueSize : 1;
    }
}

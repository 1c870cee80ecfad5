using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;

namespace Cpctl.Etcd.Consistency;

/// <summary>Asks each etcd voter for a hash of its data at one revision, so that hashes are comparable while writes continue.</summary>
public sealed class MemberDataHashCollector(EtcdClientPool pool)
{
    /// <summary>Compares the hashes of the voters that answer. Data is correct only if a majority of all voters has it.</summary>
    /// <returns>Null when no voter answers, or a compaction interfered with every attempt.</returns>
    /// <exception cref="EtcdException">A member that was healthy in the view did not answer.</exception>
    internal async Task<MemberHashComparison?> CompareAsync(ClusterView view, CancellationToken cancellationToken)
    {
        var answering = view.Voters.Where(m => m.IsHealthy).ToList();
        return answering.Count == 0
            ? null
            : await RetryPipeline.ContentComparison.RunAsync(
                async token =>
                {
                    // Hash at the lowest reported revision. Every member has applied it, because each has just served a linearizable read.
                    var revision = answering.Min(m => m.Status!.Revision);
                    var hashes = await Task.WhenAll(answering.Select(m => HashAsync(m, revision, token)));
                    return MemberHashComparison.Of(revision, hashes, view.Voters.Count());
                },
                _ => false,
                Network.Current.Time,
                cancellationToken,
                isFailure: comparison => comparison is null
            );
    }

    /// <summary>
    /// Decides whether an etcd member that failed its initial corruption check has the majority's data, by fetching the other voters'
    /// hashes.
    /// </summary>
    /// <param name="view">A linearizable view of the cluster.</param>
    /// <param name="own">The id of the member that failed the check.</param>
    /// <param name="told">The hash that the member logged for itself, with its revision; null when it logged none.</param>
    public async Task<CorruptionDiagnosis> JudgeAsync(ClusterView view, ulong own, EtcdHash? told, CancellationToken cancellationToken)
    {
        var others = view.Voters.Where(m => m.Id != own && m.IsHealthy).ToList();
        var revision = others.Select(m => m.Status!.Revision).DefaultIfEmpty().Min();
        var now = await QueryAsync(others, revision, cancellationToken);
        var then = told is null ? [] : await QueryAsync(others, told.Revision, cancellationToken);
        return CorruptionDiagnosis.Of(view.Voters.Count(), told, then, now);
    }

    private async Task<ContentHash[]> QueryAsync(IEnumerable<ObservedMember> members, long revision, CancellationToken cancellationToken)
    {
        if (revision <= 0)
            return [];

        var hashes = await Task.WhenAll(
            members.Select(async member =>
            {
                try
                {
                    return await HashAsync(member, revision, cancellationToken);
                }
                catch (EtcdException)
                {
                    // The member is unreachable or has compacted that revision, so it contributes no hash.
                    return null;
                }
            })
        );
        return [.. hashes.OfType<ContentHash>()];
    }

    private async Task<ContentHash> HashAsync(ObservedMember member, long revision, CancellationToken cancellationToken) =>
        new(member.Info.Display, await pool.At(member.Info.ClientUrl!).HashAsync(revision, cancellationToken));
}

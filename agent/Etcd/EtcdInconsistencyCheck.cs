using Cpctl.Etcd.Client;
using Cpctl.Etcd.Consistency;
using Cpctl.Etcd.Observation;

namespace Cpctl.Agent.Etcd;

/// <summary>
/// Compares the etcd members' data hashes to find whether this member or its peers have the wrong data. Hashing reads a whole database, so
/// the verdict is cached briefly. It is valid only for the exited etcd container that prompted the comparison.
/// </summary>
internal sealed class EtcdInconsistencyCheck(EtcdClientPool pool, TimeProvider time)
{
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(30);

    private readonly MemberDataHashCollector _hasher = new(pool);
    private (string? ContainerId, CorruptionDiagnosis Verdict, long At)? _last;

    /// <summary>Decides whether this member or its peers have the wrong data; Unknown when no quorum answers.</summary>
    public async Task<CorruptionDiagnosis> JudgeAsync(
        ClusterView view,
        ulong own,
        EtcdExitDiagnosis end,
        CancellationToken cancellationToken
    )
    {
        if (!view.IsLinearizable)
            return new CorruptionDiagnosis(MajorityHashMatch.Unknown, "no quorum answers");

        if (_last is { } last && last.ContainerId == end.ContainerId && time.GetElapsedTime(last.At) < Fresh)
            return last.Verdict;

        var verdict = await _hasher.JudgeAsync(view, own, end.OwnHash, cancellationToken);
        _last = (end.ContainerId, verdict, time.GetTimestamp());
        return verdict;
    }
}

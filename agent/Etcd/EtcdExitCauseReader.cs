using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Etcd.Consistency;
using Cpctl.Etcd.Launch;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;

namespace Cpctl.Agent.Etcd;

/// <summary>Reads from the exit code and the log of etcd's last container why it ended.</summary>
internal sealed class EtcdExitCauseReader(NodePaths paths, ICri cri, TimeProvider time)
{
    /// <summary>Once etcd has run for this long, the exit of the previous container is ignored.</summary>
    private static readonly TimeSpan StableAfter = TimeSpan.FromMinutes(1);

    /// <param name="lastHealthy">When the member was last healthy. Containers created before then are ignored.</param>
    public async Task<EtcdExitDiagnosis> FindAsync(
        IReadOnlyList<RuntimePod> pods,
        DateTimeOffset lastHealthy,
        CancellationToken cancellationToken
    )
    {
        // Ignore containers older than membership.json: they ran with an earlier version of that file, so their exits are outdated.
        var written = File.GetLastWriteTimeUtc(paths.MembershipFile);
        var runs = pods.Where(pod => ManifestFile.ComponentOf(pod.PodName) == ComponentNames.Etcd).ToList();
        var run = runs.Where(pod => pod.LastExit?.CreatedAt.UtcDateTime > written).MaxBy(pod => pod.LastExit!.CreatedAt);
        if (run is null || await cri.TryGetContainerAsync(run.LastExit!.ContainerId, cancellationToken) is not { } exit)
            return EtcdExitDiagnosis.Good;

        return exit.ExitCode switch
        {
            // The launcher refuses at once. While a later container runs, the data may be back, as when its disk was mounted late.
            (int)LaunchExitCode.ForeignData or (int)LaunchExitCode.LostData when runs.Exists(pod => pod.IsRunning) =>
                EtcdExitDiagnosis.Good,
            (int)LaunchExitCode.ForeignData => new(EtcdStartRefusal.ForeignData),
            (int)LaunchExitCode.LostData => new(EtcdStartRefusal.LostData),
            0 => EtcdExitDiagnosis.Good,
            _ when lastHealthy > exit.CreatedAt || (run.RunningSince is { } since && time.GetUtcNow() - since > StableAfter) =>
                EtcdExitDiagnosis.Good,
            _ => OfLog(ContainerLog.ReadLastLines(paths.At(exit.LogPath), EtcdCorruptionMessages.LinesToRead), run.LastExit.ContainerId),
        };
    }

    private static EtcdExitDiagnosis OfLog(IReadOnlyList<string> lines, string containerId) =>
        EtcdCorruptionMessages.Find(lines) is { } damage ? new(EtcdStartRefusal.DamagedData, damage)
        : HashMismatchLogParser.AppearIn(lines)
            ? new(EtcdStartRefusal.InconsistentData, ContainerId: containerId, OwnHash: HashMismatchLogParser.OwnHash(lines))
        : EtcdExitDiagnosis.Good;
}

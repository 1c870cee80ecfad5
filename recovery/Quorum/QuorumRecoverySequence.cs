using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Members;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Phases;
using Cpctl.Recovery.Quorum.Phases;
using Cpctl.Recovery.Restore;

namespace Cpctl.Recovery.Quorum;

/// <summary>
/// The phases that take a node whose etcd has lost its quorum to a serving single-node control plane. Rerunning resumes after an
/// interruption at any point.
/// </summary>
internal sealed class QuorumRecoverySequence(NodeServices services, ICri cri, QuorumObserver reader)
{
    /// <returns>The message for the user.</returns>
    public async Task<string> RunAsync(
        SavedRecoverySettings record,
        NodeIdentity node,
        IPhaseProgress progress,
        CancellationToken cancellationToken
    )
    {
        using var journal = new PhaseJournal(services.Paths.RecoveryJournal, services.Time);
        var recovery = new RecoveryContext(record.Token, node, journal, services.Paths, services.Host, cri, services.Time);
        await new PhaseRunner(journal, progress).RunAsync(
            [
                new PreflightPhase(recovery, record, CheckAsync),
                new StopStaticPodsPhase(recovery),
                new CopyEtcdDataPhase(recovery),
                new ReplayWalPhase(recovery),
                new ReplaceEtcdDataPhase(recovery, record.KnownEpoch, CheckAsync) { PausesBackups = record.PausesBackups },
                new StartStaticPodsPhase(recovery),
                new FailOpenWebhooksPhase(services.Paths, services.Time, isNewMachine: false),
                new RecoveryCleanupPhase(recovery),
            ],
            cancellationToken
        );
        var warning = await KubeProxyRestart.RunAsync(cri, cancellationToken);
        return Result(node, record, journal) + warning + (record.PausesBackups ? "Backups are paused until `cpctl backup resume`.\n" : "");

        Task CheckAsync(CancellationToken cancellationToken) => reader.CheckAsync(record, cancellationToken);
    }

    private string Result(NodeIdentity node, SavedRecoverySettings record, PhaseJournal journal)
    {
        var ours = journal.Entries.Where(entry => entry.Time >= record.BegunAt).ToList();
        var log = ours.LastOrDefault(entry => entry is { Phase: RecoverPhaseNames.Copy, Step: not null })?.Detail;
        var data = ours.LastOrDefault(entry => entry is { Phase: RecoverPhaseNames.Data, Step: "built" })?.Detail;
        var before = ours.LastOrDefault(entry => entry is { Phase: RecoverPhaseNames.Data, Step: "archived" })?.Detail;
        return TerminalLine.Of(
            $"""

            The API server serves again, with the data of {node.Name}.
              log    {log}
              etcd   {data}
              before {before ?? services.Paths.ArchiveDirectory}

            Old nodes archive their data and join again by themselves when they boot. For nodes that never come back, run `kubectl delete node NAME` and
            join new ones with the command that `cpctl token create` prints. To survive the loss of a node, a control plane needs three.

            """
        );
    }
}

using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Members;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Cluster.Nodes;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Phases;
using Cpctl.Recovery.InPlace.Phases;
using Cpctl.Recovery.Quorum;
using Cpctl.Recovery.Quorum.Phases;
using Cpctl.Recovery.Restore;

namespace Cpctl.Recovery.InPlace;

/// <summary>
/// The phases of an in-place restore: build the new data beside the old, shrink the old etcd to this member and stop it, start the new etcd
/// here, and wait for the other nodes to join. Rerunning resumes after an interruption at any point.
/// </summary>
internal sealed class InPlacePhaseSequence(NodeServices services, ICri cri, NodeEtcdAccess etcd, NodeIdentity node)
{
    /// <returns>The message for the user.</returns>
    public async Task<string> RunAsync(
        InPlaceRestoreRequest order,
        OpenedBackup backup,
        Func<CancellationToken, Task> recheck,
        IPhaseProgress progress,
        CancellationToken cancellationToken
    )
    {
        using var journal = new PhaseJournal(services.Paths.RecoveryJournal, services.Time);
        progress.Begin(InPlacePhaseNames.Preflight);
        journal.Append(InPlacePhaseNames.Preflight, null, PhaseJournalState.Done, $"in place, from {order.Record.Backup}");
        progress.End(InPlacePhaseNames.Preflight);
        var recovery = new RecoveryContext(order.Record.Token, node, journal, services.Paths, services.Host, cri, services.Time);
        var rejoin = new RejoinPhase(etcd.Pool, node.Ip, order.Record.Others, services.Time);
        var phases = new PhaseRunner(journal, progress);
        await phases.RunAsync(
            [
                new BuildEtcdDataPhase(recovery, order, backup),
                new StopOldEtcdPhase(recovery, etcd.Pool, recheck),
                new SwapEtcdDataPhase(recovery, order.Record.Epoch),
                new CopyEtcdKeysPhase(recovery, order),
                new StartStaticPodsPhase(recovery),
                new FailOpenWebhooksPhase(services.Paths, services.Time, isNewMachine: false),
            ],
            cancellationToken
        );

        // Delete the restored pods whose nodes were removed after the backup.
        using var api = LocalApi.Connect(services.Paths, services.Time);
        if (await new OrphanedPodDeleter(api, services.Time).DeleteAfterRestoreAsync(node.Name, cancellationToken) is { } warning)
            progress.Warn(warning);
        await phases.RunAsync([rejoin, new RecoveryCleanupPhase(recovery)], cancellationToken);
        return Result(order.Record, journal, rejoin.Missing);
    }

    private string Result(InPlaceRestoreRecord record, PhaseJournal journal, IReadOnlyList<string> missing)
    {
        var built = journal
            .Entries.LastOrDefault(entry => entry is { Phase: InPlacePhaseNames.Data, Step: BuildEtcdDataPhase.Step })
            ?.Detail;
        var before = journal.Entries.LastOrDefault(entry => entry is { Phase: InPlacePhaseNames.Swap, Step: "archived" })?.Detail;
        return TerminalLine.Of(
            $"""

            The API server serves the objects of the backup.{(
                record.Versions is var (version, _) ? $" It now returns to {version}: `cpctl rollout status --watch` follows that." : ""
            )}
              from   {record.Backup}
              etcd   {built}
              before {before ?? services.Paths.ArchiveDirectory}
            {(
                missing.Count == 0
                    ? "Every control-plane node is a member of etcd again."
                    : $"Not yet a member of etcd again: {string.Join(", ", missing)}. They join when they are up; `cpctl etcd members` shows them."
            )}

            """
        );
    }
}
